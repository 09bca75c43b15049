<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>torc-cluster</artifactId>
  <name>Torc: cluster</name>

  <properties>
    <!-- The simulation runs long enough for Java's second compiler. -->
    <tests.compiler>@src/test/jvm.options</tests.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-commands</artifactId>
    </dependency>
    <dependency>
      <!-- The keyspace in memory is the model of a Redis server. -->
      <groupId>dev.torc</groupId>
      <artifactId>torc-commands</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The core shares nothing, so its test classes may run side by side. Not in a file of the test jar: other modules would find it. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <skip>${beside.active}</skip>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <!-- The storage contract suite is run by the engine too, and the linearizability checker by compat-tests. -->
        <groupId>org.apache.maven.plugins</groupId>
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
    <profile>
      <!-- .ci/run runs the tests of this module in a process of their own, beside the tests of real nodes. -->
      <id>simulation-apart</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
  </profiles>
</project>
