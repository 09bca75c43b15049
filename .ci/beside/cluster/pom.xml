<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc-beside</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>torc-beside-cluster</artifactId>
  <packaging>pom</packaging>
  <name>Torc: beside-cluster</name>

  <properties>
    <!-- These tests do not depend on real time. At a lower priority, they use the time for which other tests wait. -->
    <tests.compiler>-XX:TieredStopAtLevel=1 -XX:ThreadPriorityPolicy=1 -XX:JavaPriority5_To_OSPriority=12 -XX:-PrintWarnings</tests.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-cluster</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-commands</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>cluster</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <workingDirectory>${checkout}/cluster</workingDirectory>
              <classesDirectory>${checkout}/cluster/target/classes</classesDirectory>
              <testClassesDirectory>${checkout}/cluster/target/test-classes</testClassesDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
