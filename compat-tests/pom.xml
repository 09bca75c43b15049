<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>torc-compat-tests</artifactId>
  <name>Torc: compat-tests</name>

  <properties>
    <!-- All tests, unless -Dgroups names a tag. -->
    <groups>any() | none()</groups>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.torc</groupId>
      <artifactId>torc-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The linearizability checker also checks the histories of real nodes. -->
      <groupId>dev.torc</groupId>
      <artifactId>torc-cluster</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The keyspace in memory is the model of a Redis server. -->
      <groupId>dev.torc</groupId>
      <artifactId>torc-commands</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-redis-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.bucket4j</groupId>
      <artifactId>bucket4j_jdk17-lettuce</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.data</groupId>
      <artifactId>spring-data-redis</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.session</groupId>
      <artifactId>spring-session-data-redis</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.redisson</groupId>
      <artifactId>redisson</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- It is compared with redis-server. -->
      <groupId>dev.torc</groupId>
      <artifactId>torc-commands</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- There is no src/main, so javac would warn of a missing target/classes. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <!-- These tests run torc.jar with target/lib, which the module cli makes in the phase package.
          So mvn verify runs them, and mvn test does not. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
        </configuration>
        <executions>
          <!-- Nodes often wait for each other, so three classes at a time keep two cores busy. -->
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
            <configuration>
              <forkCount>3</forkCount>
              <!-- In this order, no long class runs last. -->
              <runOrder>reversealphabetical</runOrder>
              <excludedGroups>shared,quiet,alone,last,${tests.excluded}</excludedGroups>
            </configuration>
          </execution>
          <!-- With several processes, Surefire would start JUnit, and so the shared cluster, again for each class. -->
          <execution>
            <id>shared</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <runOrder>alphabetical</runOrder>
              <groups>shared &amp; (${groups})</groups>
            </configuration>
          </execution>
          <!-- These classes tolerate one other class: they mostly wait, or measure memory and not time. -->
          <execution>
            <id>quiet</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <forkCount>2</forkCount>
              <runOrder>reversealphabetical</runOrder>
              <groups>quiet</groups>
            </configuration>
          </execution>
          <!-- Classes that measure time, or that fill all cores, run alone. -->
          <execution>
            <id>alone</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>alone</groups>
            </configuration>
          </execution>
          <execution>
            <id>last</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>last</groups>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>system</id>
      <dependencies>
        <dependency>
          <!-- The tests install the packages, so these are built first. -->
          <groupId>dev.torc</groupId>
          <artifactId>torc-packages</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
