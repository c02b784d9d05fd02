<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-client</artifactId>
  <name>Raftwire Client</name>
  <description>The handle of a Raft group, and a client for processes that are not members</description>

  <properties>
    <release.skip>false</release.skip>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-transport</artifactId>
    </dependency>
    <!-- A feed fails with the same CompactedException in a client as on a node. -->
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-raft</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <targetClasses>
                <param>io.raftwire.raft.client.internal.ClientSession*</param>
                <param>io.raftwire.raft.client.internal.DefaultRaftGroup*</param>
                <param>io.raftwire.raft.client.internal.OrderedCommands*</param>
                <param>io.raftwire.raft.client.internal.RequestRouter*</param>
              </targetClasses>
              <targetTests>
                <param>io.raftwire.raft.client.internal.*</param>
              </targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
