<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-simulation</artifactId>
  <name>Raftwire Simulation</name>
  <description>A deterministic simulation of nodes, hosts and state machines under faults</description>

  <properties>
    <release.skip>false</release.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-host</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-testing</artifactId>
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
                    <exclude>**/simulation/internal/scenario/*Test.java</exclude>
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
                    <include>**/simulation/internal/scenario/*Test.java</include>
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
