<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-raft</artifactId>
  <name>Raftwire Raft</name>
  <description>etcd's Raft algorithm, and a reactive driver for it</description>

  <properties>
    <release.skip>false</release.skip>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-transport</artifactId>
    </dependency>

    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <!-- Runs scenario files, see its package-info. -->
          <mainClass>io.raftwire.raft.scenario.Scenarios</mainClass>
          <classpathScope>test</classpathScope>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
