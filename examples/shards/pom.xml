<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-examples</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-shards</artifactId>
  <name>Raftwire Example: shards</name>
  <description>Sharded counters on five hosts, and their client</description>

  <properties>
    <main.class>io.raftwire.examples.shards.Shards</main.class>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-host</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-json</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-reactor-http-multiplex</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-metrics-node</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>

    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>raftwire-shards</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
