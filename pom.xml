<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.raftwire</groupId>
  <artifactId>raftwire-parent</artifactId>
  <version>0.3.0</version>
  <packaging>pom</packaging>
  <name>Raftwire</name>
  <description>A reactive Raft transport for the JVM that speaks etcd's peer protocol, and a Raft node on top of it</description>
  <url>${release.url}</url>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Raftwire Authors</name>
    </developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>${release.url}</url>
    <connection>${release.scm}</connection>
  </scm>

  <modules>
    <module>core</module>
    <module>reactor-http</module>
    <module>metrics</module>
    <module>examples</module>
  </modules>

  <properties>
    <!-- ArgumentsTest compares error messages with the names of parameters. -->
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2027-01-09T00:00:00Z</project.build.outputTimestamp>

    <!-- The releaser supplies the repository's addresses, see .github/CONTRIBUTING.md. -->
    <release.url />
    <release.scm />
    <!-- A module that is released sets this to false. -->
    <release.skip>true</release.skip>
    <maven.deploy.skip>${release.skip}</maven.deploy.skip>

    <reactor-bom.version>2026.0.1</reactor-bom.version>
    <netty.version>4.2.22.Final</netty.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- Spring Boot's, also for protoc. Messages that are generated or compiled with a later
         version fail on its runtime. -->
    <protobuf.version>4.36.2</protobuf.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <slf4j.version>2.0.20</slf4j.version>
    <jspecify.version>1.0.1</jspecify.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- Spring Boot has 3.1, so the libraries use no newer API. -->
    <jackson.version>3.3.1</jackson.version>
    <logback.version>1.6.10</logback.version>
    <sqlite-jdbc.version>3.55.0.0</sqlite-jdbc.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <nimbus.version>11.0</nimbus.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- Also in PageContent.java. -->
    <uplot.version>1.6.30</uplot.version>
    <picocli.version>4.7.7</picocli.version>

    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <blockhound.version>1.0.19.RELEASE</blockhound.version>
    <archunit.version>1.5.1</archunit.version>
    <reactive-streams.version>1.0.4</reactive-streams.version>
    <testng.version>7.13.0</testng.version>
    <testng-engine.version>1.1.1</testng-engine.version>
    <jmh.version>1.37</jmh.version>
    <jetcd.version>0.8.7</jetcd.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <playwright.version>1.66.1</playwright.version>

    <errorprone.version>2.54.0</errorprone.version>
    <!-- Spotless cannot call 1.37, and the style of version 2 would change most files. -->
    <google-java-format.version>1.36.1</google-java-format.version>
    <nullaway.version>0.14.4</nullaway.version>

    <lint.exclusions />
    <!-- These checks apply only to the files that were added after 0.2.0, see the profile "new-files". -->
    <errorprone.younger>-Xep:BoxingComparator:OFF -Xep:HashCodeInObjectsHash:OFF -Xep:IfChainToSwitch:OFF -Xep:InlineFormatString:OFF -Xep:JdkObsolete:OFF -Xep:ListRemoveAmbiguous:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:RefactorSwitch:OFF -Xep:ReferenceEquality:OFF -Xep:UnnamedVariable:OFF</errorprone.younger>
    <!-- Error Prone needs minutes for the tests, so it checks them only in the profiles "new-tests" and
         "extended". Otherwise it is not even loaded; the repeated -Werror only avoids an empty argument. -->
    <test.errorProne>-Werror</test.errorProne>
    <test.errorProne.plugin>-Xplugin:ErrorProne -Xep:FutureReturnValueIgnored:OFF -Xep:UnnecessaryLambda:OFF -Xep:ArgumentSelectionDefectChecker:OFF -Xep:LoopOverCharArray:OFF -Xep:NullAway:OFF</test.errorProne.plugin>

    <surefire.version>3.7.0</surefire.version>

    <skipTests>false</skipTests>
    <!-- CI tests the examples beside the libraries, in a build of their own. -->
    <skipLibraryTests>false</skipLibraryTests>
    <!-- Tags left out of a run; the profiles of the same names bring them back. -->
    <test.excluded.long>long</test.excluded.long>
    <test.excluded.interop>interop</test.excluded.interop>
    <test.excluded.extended>extended</test.excluded.extended>
    <test.excluded.versions>versions</test.excluded.versions>
    <test.excluded.judges>judges</test.excluded.judges>
    <!-- The tags that a test needs, if any. The etcd example and the learner use the second. -->
    <test.tags />
    <test.tags.finished>${test.tags}</test.tags.finished>
    <groups>${test.tags}</groups>
    <!-- Many tests wait, so two JVMs run them. A module with few tests sets 1, since another JVM
         would cost more than it saves. -->
    <forkCount>2</forkCount>
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <!-- JUnit interrupts a method without a @Timeout after this time. Surefire kills a JVM whose
         tests take longer than the next, which also ends a test that ignores the interrupt. -->
    <test.methodTimeout>5m</test.methodTimeout>
    <test.timeoutSeconds>900</test.timeoutSeconds>
    <!-- Modules that depend on BlockHound set test.agent to this. Its JUnit listener would also run in
         Maven's own JVM, which lists the tests for the forks. PrintWarnings silences the deprecated flag. -->
    <blockhound.agent>-XX:-PrintWarnings -XX:+AllowRedefinitionToAddDeleteMethods "-javaagent:${settings.localRepository}/io/projectreactor/tools/blockhound/${blockhound.version}/blockhound-${blockhound.version}.jar"</blockhound.agent>
    <test.agent />
    <!-- Every leaked buffer is reported with the place of its allocation. To see its last uses too,
         which costs a stack trace for each use, pass -Dtest.leakRecords=20. -->
    <test.leakRecords>0</test.leakRecords>
    <!-- The quick tests spend much of their time loading classes; the long ones verify the bytecode. -->
    <test.verification>-XX:-PrintWarnings -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.verification>
    <argLine>${test.agent} --enable-native-access=ALL-UNNAMED -Xms768m -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${test.verification} -Djunit.jupiter.execution.timeout.default=${test.methodTimeout} -Djunit.jupiter.execution.timeout.threaddump.enabled=true -Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=${test.leakRecords}</argLine>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.projectreactor</groupId>
        <artifactId>reactor-bom</artifactId>
        <version>${reactor-bom.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-transport</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-storage</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-node</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-admin-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-host</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http-base</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http-base</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http-multiplex</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-reactor-http-multiplex</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-metrics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-metrics</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-metrics-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-metrics-node</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftwire</groupId>
        <artifactId>raftwire-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <!-- Spring Boot's BOM would otherwise choose another version for this half of Logback. -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-core</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <!-- The tests also use its other jars, which work only with the same version. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>${bouncycastle.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>${sqlite-jdbc.version}</version>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>${bcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${nimbus.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>

      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>${uplot.version}</version>
      </dependency>
      <dependency>
        <groupId>com.microsoft.playwright</groupId>
        <artifactId>playwright</artifactId>
        <version>${playwright.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>context-propagation</artifactId>
        <version>1.2.1</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor.tools</groupId>
        <artifactId>blockhound</artifactId>
        <version>${blockhound.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams</artifactId>
        <version>${reactive-streams.version}</version>
      </dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck</artifactId>
        <version>${reactive-streams.version}</version>
      </dependency>
      <dependency>
        <groupId>org.testng</groupId>
        <artifactId>testng</artifactId>
        <version>${testng.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit.support</groupId>
        <artifactId>testng-engine</artifactId>
        <version>${testng-engine.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
          <executions>
            <execution>
              <id>enforce</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireMavenVersion>
                    <version>[3.10,)</version>
                  </requireMavenVersion>
                  <requireJavaVersion>
                    <version>[25,)</version>
                  </requireJavaVersion>
                  <requirePluginVersions />
                  <dependencyConvergence />
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <useModulePath>false</useModulePath>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <systemPropertyVariables>
              <!-- For .mvn/TestCount.java. -->
              <build.start>${maven.build.timestamp}</build.start>
            </systemPropertyVariables>
            <!-- A hanging test fails the build. -->
            <forkedProcessTimeoutInSeconds>${test.timeoutSeconds}</forkedProcessTimeoutInSeconds>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <excludes>
              <!-- Left over from a build with the jmh profile. -->
              <exclude>**/jmh_generated/**</exclude>
            </excludes>
            <excludedGroups>${test.excluded.long},${test.excluded.interop},${test.excluded.extended},${test.excluded.versions},${test.excluded.judges}</excludedGroups>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <!-- A test's output goes to target/surefire-reports. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <forkNode implementation="org.apache.maven.plugin.surefire.extensions.SurefireForkNodeFactory" />
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- Test against the classes, not against a shaded jar. -->
            <classesDirectory>${project.build.outputDirectory}</classesDirectory>
            <includes>
              <include>**/*IT.java</include>
            </includes>
            <excludedGroups>${test.excluded.long},${test.excluded.interop},${test.excluded.extended},${test.excluded.versions},${test.excluded.judges}</excludedGroups>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <skipITs>${skipTests}</skipITs>
            <forkNode implementation="org.apache.maven.plugin.surefire.extensions.SurefireForkNodeFactory" />
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
                <style>GOOGLE</style>
              </googleJavaFormat>
              <licenseHeader>
                <content>// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
</content>
              </licenseHeader>
            </java>
          </configuration>
          <executions>
            <execution>
              <phase>verify</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Static analysis: javac's warnings as errors, Error Prone, NullAway and the format check.
         It triples the compile time, so only CI enables it by default. -->
    <profile>
      <id>analysis</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs>
                    <arg>-Werror</arg>
                    <!-- processing: remarks that no processor claims an annotation.
                         this-escape: see the profile "new-files".
                         requires-*automatic: Reactor, Reactor Netty and protobuf have no module-info. -->
                    <arg>-Xlint:all,-processing,-this-escape,-requires-automatic,-requires-transitive-automatic${lint.exclusions}</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <!-- FutureReturnValueIgnored: Netty's writes and closes are fire and forget.
                         InvalidBlockTag: it refuses @hidden; the Javadoc tool checks the tags.
                         UnnecessaryLambda: a named constant says more than what it replaces.
                         generated-sources: what protoc writes, which NullAway refuses. -->
                    <arg>-Xplugin:ErrorProne ${errorprone.younger} -XepExcludedPaths:.*/generated-sources/.* -Xep:FutureReturnValueIgnored:OFF -Xep:InvalidBlockTag:OFF -Xep:UnnecessaryLambda:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.raftwire -XepOpt:NullAway:UnannotatedSubPackages=io.raftwire.raftpb,io.raftwire.raft.node.internal.proto</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs>
                    <arg>-Werror</arg>
                    <arg>-Xlint:all,-processing,-this-escape</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>${test.errorProne}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- mvn -Prelease deploy writes what Maven Central requires, and an SBOM, to target/repository.
         core/bom has no parent, and repeats what it needs of this profile and the next. -->
    <profile>
      <id>release</id>
      <properties>
        <!-- Not distributionManagement, whose URL the SBOM would record. -->
        <altDeploymentRepository>local::file:${maven.multiModuleProjectDirectory}/target/repository</altDeploymentRepository>
        <maven.source.skip>${release.skip}</maven.source.skip>
        <maven.javadoc.skip>${release.skip}</maven.javadoc.skip>
        <cyclonedx.skip>${release.skip}</cyclonedx.skip>
        <flatten.skip>${release.skip}</flatten.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>license</id>
                <phase>process-resources</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes>
                        <include>LICENSE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>all,-missing</doclint>
              <quiet>true</quiet>
              <!-- No site has the other modules' Javadoc. -->
              <detectOfflineLinks>false</detectOfflineLinks>
              <excludePackageNames>io.raftwire.raftpb:*.internal:*.internal.*</excludePackageNames>
              <!-- The pages "Use" would also list the types with the tag @hidden. -->
              <use>false</use>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <!-- A deployed POM is complete by itself: it has no parent, properties or test dependencies.
               This runs after the shade plugin, which may reduce the POM, and before signing. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.10.2</version>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
            <executions>
              <execution>
                <phase>post-integration-test</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>addresses</id>
                <inherited>false</inherited>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <level>WARN</level>
                      <property>release.url</property>
                      <regex>https://.+</regex>
                      <message>Maven Central requires -Drelease.url=https://...</message>
                      <regexMessage>Maven Central requires -Drelease.url=https://...</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <level>WARN</level>
                      <property>release.scm</property>
                      <regex>scm:.+</regex>
                      <message>Maven Central requires -Drelease.scm=scm:git:...</message>
                      <regexMessage>Maven Central requires -Drelease.scm=scm:git:...</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Signs what is deployed: mvn -Prelease deploy -Dgpg.keyname=KEY -->
    <profile>
      <id>sign</id>
      <activation>
        <property>
          <name>gpg.keyname</name>
        </property>
      </activation>
      <properties>
        <gpg.skip>${release.skip}</gpg.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Mutation testing with PIT, in the modules that add the plugin in a profile of this name. -->
    <profile>
      <id>mutation</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-maven</artifactId>
              <version>1.30.2</version>
              <configuration>
                <excludedMethods>toString</excludedMethods>
                <!-- The tests run once per mutant, so they get fixed seeds. PIT adds the property argLine. -->
                <parseSurefireArgLine>false</parseSurefireArgLine>
                <jvmArgs>
                  <jvmArg>-Draft.seed=0</jvmArg>
                  <jvmArg>-Draft.clusters=8</jvmArg>
                </jvmArgs>
              </configuration>
              <dependencies>
                <dependency>
                  <groupId>org.pitest</groupId>
                  <artifactId>pitest-junit5-plugin</artifactId>
                  <version>1.2.3</version>
                </dependency>
              </dependencies>
              <executions>
                <execution>
                  <phase>test</phase>
                  <goals>
                    <goal>mutationCoverage</goal>
                  </goals>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- .mvn/jvm.config lets Surefire log in a quiet build. Without this profile, it would report
         for each module that the tests are skipped. -->
    <profile>
      <id>no-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <test.excluded.long>none</test.excluded.long>
        <test.verification />
        <test.methodTimeout>10m</test.methodTimeout>
        <test.timeoutSeconds>2700</test.timeoutSeconds>
      </properties>
    </profile>
    <profile>
      <id>interop</id>
      <properties>
        <test.excluded.interop>none</test.excluded.interop>
      </properties>
    </profile>
    <!-- With long and interop: not the quick tests, which CI has run before. Of the tests of the
         finished programs, it leaves one cluster with a real etcd. -->
    <profile>
      <id>tagged</id>
      <properties>
        <test.tags>long | interop</test.tags>
        <test.tags.finished>mixed-cluster</test.tags.finished>
      </properties>
    </profile>
    <!-- With analysis: compiles the sources that -Dlint.new=PATH,PATH names once more, with the checks
         that older files do not pass. Neither javac nor Error Prone can enable a check for some files. -->
    <profile>
      <id>new-files</id>
      <activation>
        <property>
          <name>lint.new</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>new-files</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>${project.build.sourceDirectory},${project.build.testSourceDirectory}</compileSourceRoots>
                  <testIncludes>${lint.new}</testIncludes>
                  <outputDirectory>${project.build.directory}/new-files</outputDirectory>
                  <useModulePath>false</useModulePath>
                  <compilerArgs>
                    <arg>-Werror</arg>
                    <arg>-Xlint:this-escape</arg>
                    <!-- Otherwise javac would find module-info.java. -->
                    <arg>--source-path=${project.build.directory}/new-files</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>${test.errorProne.plugin} -Xep:InvalidBlockTag:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- With analysis: Error Prone for the test sources, except those that -Dtest.old=PATH|PATH names.
         The profile "extended" comes later, so that it wins. -->
    <profile>
      <id>new-tests</id>
      <activation>
        <property>
          <name>test.old</name>
        </property>
      </activation>
      <properties>
        <test.errorProne>${test.errorProne.plugin} ${errorprone.younger} -XepExcludedPaths:.*/(${test.old})</test.errorProne>
      </properties>
    </profile>
    <!-- With long and interop: also the tests for which CI has no time. See .ci/release-tests. -->
    <profile>
      <id>extended</id>
      <properties>
        <test.excluded.extended>none</test.excluded.extended>
        <test.tags.finished>${test.tags}</test.tags.finished>
        <test.methodTimeout>60m</test.methodTimeout>
        <test.timeoutSeconds>10800</test.timeoutSeconds>
        <!-- These checks are younger than some tests. CI applies them to the new ones. -->
        <test.errorProne>${test.errorProne.plugin} ${errorprone.younger} -Xep:AvoidValueSetter:OFF -Xep:ExposedPrivateType:OFF -Xep:JUnitMethodInvoked:OFF -Xep:JavaUtilDate:OFF -Xep:StringConcatToTextBlock:OFF</test.errorProne>
      </properties>
    </profile>
    <!-- Etcd's own end-to-end tests, against ours. They take half an hour, and want a quiet machine. -->
    <profile>
      <id>judges</id>
      <properties>
        <test.excluded.judges>none</test.excluded.judges>
        <test.methodTimeout>60m</test.methodTimeout>
        <test.timeoutSeconds>10800</test.timeoutSeconds>
        <forkCount>1</forkCount>
      </properties>
    </profile>
    <!-- With interop: also the versions of etcd between the oldest and the newest. -->
    <profile>
      <id>versions</id>
      <properties>
        <test.excluded.versions>none</test.excluded.versions>
      </properties>
    </profile>
  </profiles>
</project>
