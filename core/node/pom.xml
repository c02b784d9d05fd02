<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-node</artifactId>
  <name>Raftwire Node</name>
  <description>A Raft node with a write-ahead log and snapshots</description>

  <properties>
    <release.skip>false</release.skip>
    <forkCount>1</forkCount>
    <!-- Internal packages are exported to our other modules. ProjectArchitectureTest checks the API. -->
    <lint.exclusions>,-exports</lint.exclusions>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-client</artifactId>
    </dependency>

    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-storage</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- The tests of other modules use this module's fixtures. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The classes that need no threads, and their tests. The parent's profile runs PIT. -->
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <targetClasses>
                <param>io.raftwire.raft.node.internal.apply.*</param>
                <param>io.raftwire.raft.node.internal.serve.*</param>
                <param>io.raftwire.raft.node.internal.session.*</param>
                <param>io.raftwire.raft.node.internal.concurrent.*</param>
                <param>io.raftwire.raft.node.internal.foreign.ClusterMode*</param>
                <param>io.raftwire.raft.node.internal.leadership.*</param>
                <param>io.raftwire.raft.node.internal.log.DeferredMessages</param>
                <param>io.raftwire.raft.node.internal.log.Divergence</param>
                <param>io.raftwire.raft.node.internal.loop.*</param>
                <param>io.raftwire.raft.node.internal.proposal.*</param>
                <param>io.raftwire.raft.node.internal.peers.Peers*</param>
                <param>io.raftwire.raft.node.internal.peers.RaftState</param>
                <param>io.raftwire.raft.node.internal.read.Lease</param>
                <param>io.raftwire.raft.node.internal.read.ReadBatcher</param>
                <param>io.raftwire.raft.node.internal.read.Reads*</param>
                <param>io.raftwire.raft.node.internal.runtime.ApplyPace*</param>
                <param>io.raftwire.raft.node.internal.runtime.HostMonitor*</param>
                <param>io.raftwire.raft.node.internal.runtime.LogWriter*</param>
                <param>io.raftwire.raft.node.internal.runtime.RaftWorker*</param>
                <param>io.raftwire.raft.node.internal.runtime.Volume</param>
                <param>io.raftwire.raft.node.internal.snapshot.SnapshotManager*</param>
                <param>io.raftwire.raft.node.internal.snapshot.SnapshotSpace</param>
                <param>io.raftwire.raft.node.internal.startup.Recovery*</param>
                <param>io.raftwire.raft.node.internal.time.*</param>
              </targetClasses>
              <targetTests>
                <param>io.raftwire.raft.node.internal.*</param>
              </targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
