<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftwire</groupId>
    <artifactId>raftwire-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>raftwire-examples</artifactId>
  <packaging>pom</packaging>
  <name>Raftwire Examples</name>
  <description>Programs that use Raftwire</description>

  <modules>
    <module>transport</module>
    <module>journal</module>
    <module>raftexample</module>
    <module>counter</module>
    <module>admin</module>
    <module>bench</module>
    <module>etcd</module>
    <module>etcd-test</module>
    <module>jars</module>
    <module>learner</module>
    <module>ledger</module>
    <module>locks</module>
    <module>microraft</module>
    <module>shards</module>
    <module>snippets</module>
    <module>spring-boot-starter</module>
  </modules>

  <dependencyManagement>
    <dependencies>
      <!-- Protobuf, Gson, jetcd and gRPC name different versions. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>2.54.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <executions>
            <execution>
              <id>runnable-jar</id>
              <phase>package</phase>
              <goals>
                <goal>shade</goal>
              </goals>
            </execution>
          </executions>
          <configuration>
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/versions/*/module-info.class</exclude>
                  <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                  <exclude>META-INF/*.SF</exclude>
                  <exclude>META-INF/*.DSA</exclude>
                  <exclude>META-INF/*.RSA</exclude>
                  <exclude>META-INF/*.EC</exclude>
                  <exclude>META-INF/INDEX.LIST</exclude>
                  <exclude>META-INF/MANIFEST.MF</exclude>
                  <exclude>META-INF/maven/**</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                <mainClass>${main.class}</mainClass>
                <manifestEntries>
                  <Implementation-Version>${project.version}</Implementation-Version>
                  <Multi-Release>true</Multi-Release>
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
              <!-- The license texts of the dependencies must stay with their classes. -->
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE.txt</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/LICENSE.md</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/FastDoubleParser-LICENSE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/FastDoubleParser-ThirdParty-LICENSE</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                <addHeader>false</addHeader>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/io.netty.versions.properties</resource>
              </transformer>
            </transformers>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- Users' projects with conflicting dependencies. They need the packaged jars: mvn verify -Pconsumers -->
    <profile>
      <id>consumers</id>
      <modules>
        <module>consumers/spring-boot-4.2</module>
        <module>consumers/no-bom</module>
        <module>consumers/modules</module>
        <module>consumers/host-modules</module>
        <module>etcd-test/src/it/jetcd-first</module>
        <module>etcd-test/src/it/spring-boot-3.5</module>
        <module>etcd-test/src/it/protobuf-3</module>
      </modules>
    </profile>
    <!-- SOFAJRaft and Ratis, for the node benchmark. See core/docs/benchmarks.md. -->
    <profile>
      <id>contenders</id>
      <modules>
        <module>bench/src/contenders</module>
      </modules>
    </profile>
  </profiles>
</project>
