<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>raftwire-testing</artifactId>
  <name>Raftwire Testing</name>
  <description>A test cluster, an in-memory network and a deterministic simulation for state machines</description>

  <properties>
    <release.skip>false</release.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-client</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>context-propagation</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- The simulations only compute, so they get the optimizing compiler, in a JVM of their own. -->
    <profile>
      <id>long</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <configuration>
                  <excludes>
                    <exclude>**/*SimulationTest.java</exclude>
                    <exclude>**/SimulatedTimeTest.java</exclude>
                    <exclude>**/simulation/scenario/*Test.java</exclude>
                  </excludes>
                </configuration>
              </execution>
              <execution>
                <id>simulations</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <includes combine.self="override">
                    <include>**/*SimulationTest.java</include>
                    <include>**/SimulatedTimeTest.java</include>
                    <include>**/simulation/scenario/*Test.java</include>
                  </includes>
                  <forkCount>1</forkCount>
                  <argLine>${argLine} -XX:TieredStopAtLevel=4 -Xms768m</argLine>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
