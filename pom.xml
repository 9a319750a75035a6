<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.tidemark</groupId>
  <artifactId>tidemark</artifactId>
  <version>0.6.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Tidemark</name>
  <description>A replicated log that speaks the Kafka wire protocol</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>shared-model</module>
    <module>metadata-quorum</module>
    <module>broker-node</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The build directory's time stamp: the same sources give the same jars. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- Which rings of tests run (CONTRIBUTING.md): one, or several as in -Drings='core|cluster'. -->
    <rings>core|cluster|machine</rings>
    <!-- Two JVMs run tests at the same time, because most tests of clusters wait more than they work. -->
    <tests.forks>2</tests.forks>
    <!-- The profile "quick" sets this. -->
    <quick.build>false</quick.build>
    <!-- The profile "error-prone" sets a real phase. -->
    <errorprone.phase>none</errorprone.phase>
    <!-- As for every node: Netty, RocksDB and the codecs use native code and Unsafe. -->
    <libraries.jvm>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</libraries.jvm>
    <!-- One of Ratis' assertions ends a controller that applies a command whose first attempt it had refused as a leader.
         Nodes run without assertions. -->
    <tests.jvm>-Xmx1g -XX:+UseSerialGC ${libraries.jvm} -da:org.apache.ratis.server.impl.RetryCacheImpl</tests.jvm>

    <ratis.version>3.3.1</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <prometheus.version>1.10.0</prometheus.version>
    <guava.version>33.8.0-jre</guava.version>
    <kafka.version>4.4.0</kafka.version>
    <!-- The latest release that calls zstd through JNI. Later ones allocate objects for every batch (UnpackerTest). -->
    <zstd.version>1.5.7-20</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <netty.version>4.2.22.Final</netty.version>
    <tcnative.version>2.0.87.Final</tcnative.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <protobuf.version>4.37.1</protobuf.version>
    <paguro.version>3.10.3</paguro.version>
    <slf4j.version>2.0.20</slf4j.version>
    <log4j.version>2.26.1</log4j.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <aws.version>2.61.10</aws.version>
    <picocli.version>4.7.7</picocli.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <jackson.version>2.23.1</jackson.version>
    <junit.version>6.1.3</junit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <assertj.version>3.27.7</assertj.version>
    <jqwik.version>1.10.1</jqwik.version>
    <archunit.version>1.5.1</archunit.version>
    <asm.version>9.11.1</asm.version>
    <commonmark.version>0.33.0</commonmark.version>
    <jazzer.version>0.30.0</jazzer.version>
    <errorprone.version>2.54.0</errorprone.version>
    <palantir.version>2.103.0</palantir.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5.version>1.2.3</pitest-junit5.version>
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
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.logging.log4j</groupId>
        <artifactId>log4j-bom</artifactId>
        <version>${log4j.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.tidemark</groupId>
        <artifactId>shared-model</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tidemark</groupId>
        <artifactId>metadata-quorum</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-netty</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-client</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <!-- Its latest release: Ratis 3.3.1 was published without it. -->
        <version>3.3.0</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd.version}</version>
      </dependency>
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>${lz4.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${snappy.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-storage</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-group-coordinator</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.organicdesign</groupId>
        <artifactId>Paguro</artifactId>
        <version>${paguro.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit6</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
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
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Werror</arg>
              <!-- The code that protoc generates falls through cases. Error Prone checks that instead, and reads the comments. -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-try,-fallthrough</arg>
              <!-- Otherwise the JVM generates code at the first use of each concatenation, as during a failover. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution>
              <!-- Error Prone more than doubles the time of a compilation. So only the profile "error-prone", which
                   .ci/lint uses, compiles all sources once more with it. -->
              <id>error-prone</id>
              <phase>${errorprone.phase}</phase>
              <goals>
                <goal>testCompile</goal>
              </goals>
              <configuration>
                <compileSourceRoots>
                  <root>${project.build.sourceDirectory}</root>
                  <root>${project.build.testSourceDirectory}</root>
                </compileSourceRoots>
                <outputDirectory>${project.build.directory}/checked-classes</outputDirectory>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:FallThrough:ERROR</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- Most tests end before the work of the optimizing compiler pays off, and it would take a core from them. -->
            <argLine>${tests.jvm} -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</argLine>
            <forkCount>${tests.forks}</forkCount>
            <!-- The same on every file system. The last classes in this order are short, so both JVMs end together. -->
            <runOrder>reversealphabetical</runOrder>
            <systemPropertiesFile>${project.build.directory}/seed.properties</systemPropertiesFile>
            <systemPropertyVariables>
              <jqwik.database>${project.build.directory}/jqwik-database-${surefire.forkNumber}</jqwik.database>
              <!-- To replay inputs, fuzz tests need no instrumentation, which takes many seconds and slows all tests after them. -->
              <jazzer.hooks>false</jazzer.hooks>
              <!-- As in every process of Tidemark (ProcessStart). -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
            </systemPropertyVariables>
            <environmentVariables>
              <!-- As for every node: some errors of the system are known only by their English text. -->
              <LANGUAGE>C</LANGUAGE>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
          <executions>
            <execution>
              <id>default-test</id>
              <configuration>
                <groups>core &amp; (${rings})</groups>
              </configuration>
            </execution>
            <execution>
              <id>other-rings</id>
              <phase>integration-test</phase>
              <goals>
                <goal>test</goal>
              </goals>
              <configuration>
                <groups>!core &amp; !simulation &amp; (${rings})</groups>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <!-- Nodes report their version (Versions). -->
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
        <!-- Bound to no phase: scripts/dev/mutation.sh. -->
        <plugin>
          <groupId>org.pitest</groupId>
          <artifactId>pitest-maven</artifactId>
          <version>${pitest.version}</version>
          <configuration>
            <failWhenNoMutations>false</failWhenNoMutations>
            <skipFailingTests>false</skipFailingTests>
            <outputFormats>
              <format>CSV</format>
              <format>HTML</format>
            </outputFormats>
            <timestampedReports>false</timestampedReports>
            <reportsDirectory>${project.build.directory}/mutation</reportsDirectory>
          </configuration>
          <dependencies>
            <dependency>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-junit5-plugin</artifactId>
              <version>${pitest-junit5.version}</version>
            </dependency>
          </dependencies>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>${maven.compiler.release}</version>
                  <message>The build needs a JDK of ${maven.compiler.release} or later, and Maven runs on ${java.version}. Set JAVA_HOME.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>3.10</version>
                  <message>The build needs Maven 3.10 or later, and this is ${maven.version}. Get it from https://maven.apache.org.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- A quick build leaves classes that do not follow a changed constant or signature, and Maven would take
                 them for current. So it leaves a mark, and the next usual build begins without classes. -->
            <id>after-quick-builds</id>
            <inherited>false</inherited>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <available property="quick.before" file="${project.build.directory}/quick"/>
                <touch if:true="${quick.build}" file="${project.build.directory}/quick" mkdirs="true" verbose="false"/>
                <delete if:set="quick.before" unless:true="${quick.build}" includeemptydirs="true">
                  <fileset dir="${project.basedir}" includes="*/target/classes/**,*/target/test-classes/**,*/target/generated-test-sources/**"/>
                  <fileset dir="${project.build.directory}" includes="quick"/>
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Random tests draw from the commit's id (TestSeed), so a second run of a commit gets the same input. -->
            <id>seed</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target xmlns:if="ant:if">
                <available property="seed.git" file="git" filepath="${env.PATH}"/>
                <exec if:set="seed.git" executable="git" dir="${project.basedir}" outputproperty="seed.commit" errorproperty="seed.error" resultproperty="seed.status">
                  <arg line="rev-parse --short=12 HEAD"/>
                </exec>
                <condition property="tidemark.seed" value="${seed.commit}" else="tidemark">
                  <equals arg1="${seed.status}" arg2="0"/>
                </condition>
                <mkdir dir="${project.build.directory}"/>
                <echo file="${project.build.directory}/seed.properties">tidemark.seed=${tidemark.seed}</echo>
                <echo level="info">Random tests run with -Dtidemark.seed=${tidemark.seed}</echo>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- A ring that does not exist has no tests, and the build would succeed without any. -->
            <id>check-rings</id>
            <inherited>false</inherited>
            <phase>validate</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <fail message="-Drings=${rings}: expected core, cluster, machine or long, several of them as in 'core|cluster', or repository">
                  <condition>
                    <not>
                      <matches string="${rings}" pattern="^(repository|(core|cluster|machine|long)([|](core|cluster|machine|long))*)$"/>
                    </not>
                  </condition>
                </fail>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Bound to no phase: .ci/lint checks the formatting, which takes minutes in a new clone. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Compiles only the files that have changed, where Maven would compile their module and all modules after it. -->
      <id>quick</id>
      <properties>
        <quick.build>true</quick.build>
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
        <!-- Only the benchmarks of JMH need an annotation processor. -->
        <maven.compiler.proc>none</maven.compiler.proc>
      </properties>
    </profile>
    <profile>
      <id>error-prone</id>
      <properties>
        <errorprone.phase>test-compile</errorprone.phase>
      </properties>
    </profile>
    <profile>
      <!-- The scripts build a new clone with this. With maven.test.skip, the modules would miss each other's jars of tests. -->
      <id>without-tests</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- "mvn -Dtest=NAME test" runs that class whichever its ring is. Only one module has it, so the others may find none. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              </configuration>
              <executions>
                <execution>
                  <id>default-test</id>
                  <configuration>
                    <groups combine.self="override"/>
                  </configuration>
                </execution>
                <execution>
                  <id>other-rings</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
