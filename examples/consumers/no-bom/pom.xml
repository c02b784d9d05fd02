<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Raftwire's parent must not be this project's: it would manage the versions. -->
  <groupId>io.raftwire.it</groupId>
  <artifactId>libraries-no-bom</artifactId>
  <version>0.3.0</version>
  <description>Without a BOM, a user gets the versions that Raftwire tests</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <argLine>-XX:TieredStopAtLevel=1</argLine>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-node</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-reactor-http</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.raftwire</groupId>
      <artifactId>raftwire-metrics-node</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testSourceDirectory>../java</testSourceDirectory>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <testExcludes>
            <exclude>**/spring/**</exclude>
          </testExcludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <systemPropertyVariables>
            <expected.netty>4.2</expected.netty>
            <expected.reactor-netty>1.4</expected.reactor-netty>
            <expected.reactor-core>3.9</expected.reactor-core>
            <expected.micrometer>1.18</expected.micrometer>
            <expected.protobuf>4.36</expected.protobuf>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
