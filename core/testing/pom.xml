<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-core-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-testing</artifactId>
  <name>Raftwire Testing</name>
  <description>A test cluster, an in-memory network and fault injection</description>

  <properties>
    <release.skip>false</release.skip>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-node</artifactId>
    </dependency>
    <!-- Only for the two contracts, whose user has JUnit. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
