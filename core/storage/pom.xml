<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-storage</artifactId>
  <name>Raftwire Storage</name>
  <description>A write-ahead log for Raft, with snapshots and checksums</description>

  <properties>
    <release.skip>false</release.skip>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-raft</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/raftwire/raft/storage/OpenFiles*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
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
            <configuration>
              <targetClasses>
                <param>io.raftwire.raft.storage.internal.wal.SegmentWriter</param>
                <param>io.raftwire.raft.storage.internal.wal.WriteAheadLog*</param>
              </targetClasses>
              <targetTests>
                <param>io.raftwire.raft.storage.*</param>
              </targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
