<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.torc</groupId>
    <artifactId>torc</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>torc-packages</artifactId>
  <!-- Maven's summary ends with this name. -->
  <name>Torc: packages, in deploy/packages/target</name>

  <properties>
    <!-- The tests of the packages are in compat-tests. -->
    <maven.test.skip>true</maven.test.skip>
    <home>${project.build.directory}/torc</home>
    <!-- The same for arm64. It has no Java, because jlink needs a JDK of that kind. -->
    <home.arm64>${project.build.directory}/torc-arm64</home.arm64>
    <!-- What a release consists of. A build first deletes those of an earlier one, which may have another version. -->
    <package.files>torc*.deb,torc*.tar,torc*.tar.gz,torc*.tgz,THIRD-PARTY.txt</package.files>
    <!-- The archive of classes is valid while the files have this time. All packages keep it. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- What Torc and its libraries use, TLS, and the tools jcmd and jfr. -->
    <runtime.modules>java.base,java.logging,java.management,java.naming,java.xml,jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.zipfs</runtime.modules>
  </properties>

  <dependencies>
    <dependency>
      <!-- The packages contain its torc.jar and target/lib. Jib would add the libraries of this module again. -->
      <groupId>dev.torc</groupId>
      <artifactId>torc-cli</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>files</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${home}"/>
                <delete>
                  <fileset dir="${project.build.directory}" includes="SHA256SUMS,${package.files}" erroronmissingdir="false"/>
                </delete>
                <!-- Jib requires the classes of this module, which has none. -->
                <mkdir dir="${project.build.outputDirectory}"/>
                <copy todir="${home}" file="../../verticles/cli/target/torc.jar"/>
                <copy todir="${home}/lib">
                  <fileset dir="../../verticles/cli/target/lib" excludes="rocksdbjni-*.jar,*-linux-aarch_64.jar,profiler/macos/**,profiler/linux-arm64/**"/>
                  <fileset dir=".." includes="launch.sh"/>
                </copy>
                <!-- RocksDB's jar has native code for 15 systems. -->
                <zip destfile="${home}/lib/rocksdbjni-${rocksdb.version}.jar">
                  <zipfileset src="../../verticles/cli/target/lib/rocksdbjni-${rocksdb.version}.jar" excludes="librocksdbjni*"/>
                  <zipfileset src="../../verticles/cli/target/lib/rocksdbjni-${rocksdb.version}.jar" includes="librocksdbjni-linux64.so"/>
                </zip>
                <copy todir="${home}/conf">
                  <fileset dir=".." includes="torc.conf,jvm.options"/>
                </copy>
                <replaceregexp file="${home}/conf/torc.conf" match="# protected-mode = yes" replace="protected-mode = yes"/>
                <copy todir="${home}/bin" file="src/torc"/>
                <chmod file="${home}/bin/torc" perm="755"/>
                <copy todir="${home}/completion" file="src/_torc"/>
                <copy todir="${home}" file="../../LICENSE"/>
                <concat destfile="${home}/THIRD-PARTY.txt" encoding="UTF-8">
                  <fileset dir="../../verticles/cli/target/licences" includes="THIRD-PARTY.txt"/>
                  <fileset dir="src" includes="other-parts.txt"/>
                </concat>
                <replace file="${home}/THIRD-PARTY.txt" encoding="UTF-8" token="{profiler}" value="${async-profiler.version}"/>
                <!-- The manual, and the files of deploy to which it links. They keep their places, so the links work. -->
                <copy todir="${home}">
                  <fileset dir="../.." includes="README.md,CHANGELOG.md,SECURITY.md,docs/**,deploy/alerts.yml,deploy/grafana-dashboard.json,deploy/kubernetes.yaml"/>
                </copy>
                <!-- A package lacks the other files of the checkout, so links to them become text. -->
                <replaceregexp flags="g" encoding="UTF-8" replace="\1 (\2 in the source)"
                    match="\[([^]]*)]\((?:\.\./\.\./)?((?:ARCHITECTURE|CONTRIBUTING|client/|cluster/|compat-tests/|engine/|protocol/|verticles/|deploy/(?!alerts|grafana|kubernetes))[^)#]*)[^)]*\)">
                  <fileset dir="${home}" includes="README.md,CHANGELOG.md,docs/**/*.md"/>
                </replaceregexp>
                <!-- The service has a directory of its own. -->
                <copy todir="${project.build.directory}/deb" file="${home}/conf/torc.conf"/>
                <touch datetime="${project.build.outputTimestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX">
                  <fileset dir="${home}"/>
                </touch>
                <replaceregexp file="${project.build.directory}/deb/torc.conf" match="# (data = )" replace="\1"/>
                <copy todir="${project.build.directory}/deb/amd64">
                  <fileset dir="src/deb/control"/>
                  <filterset begintoken="{" endtoken="}">
                    <filter token="architecture" value="amd64"/>
                    <filter token="java" value=""/>
                  </filterset>
                </copy>
                <copy todir="${project.build.directory}/deb/arm64">
                  <fileset dir="src/deb/control"/>
                  <filterset begintoken="{" endtoken="}">
                    <filter token="architecture" value="arm64"/>
                    <filter token="java" value=", java25-runtime-headless"/>
                  </filterset>
                </copy>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>arm64</id>
            <phase>${other-packages.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${home.arm64}"/>
                <copy todir="${home.arm64}" preservelastmodified="true">
                  <fileset dir="${home}" excludes="runtime/**,torc.aot,torc.jsa,lib/*-linux-x86_64.jar,lib/rocksdbjni-*.jar,lib/profiler/**"/>
                </copy>
                <copy todir="${home.arm64}/lib">
                  <fileset dir="../../verticles/cli/target/lib" includes="*-linux-aarch_64.jar,profiler/linux-arm64/**"/>
                </copy>
                <zip destfile="${home.arm64}/lib/rocksdbjni-${rocksdb.version}.jar">
                  <zipfileset src="../../verticles/cli/target/lib/rocksdbjni-${rocksdb.version}.jar" excludes="librocksdbjni*"/>
                  <zipfileset src="../../verticles/cli/target/lib/rocksdbjni-${rocksdb.version}.jar" includes="librocksdbjni-linux-aarch64.so"/>
                </zip>
                <chmod file="${home.arm64}/bin/torc" perm="755"/>
                <echo level="info" message="Writing the packages into ${project.build.directory}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>chart-and-checksums</id>
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <tar destfile="${project.build.directory}/torc-${project.version}.tgz" compression="gzip">
                  <tarfileset dir="../helm" prefix="torc" includes="**/*.*" excludes=".helmignore"/>
                </tar>
                <copy todir="${project.build.directory}" file="${home}/THIRD-PARTY.txt"/>
                <apply executable="sha256sum" dir="${project.build.directory}" relative="true" parallel="true"
                    failonerror="true" logError="true" output="${project.build.directory}/SHA256SUMS">
                  <fileset dir="${project.build.directory}" includes="${package.files}"/>
                </apply>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>runtime</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/jlink</executable>
              <arguments>
                <argument>--add-modules</argument>
                <argument>${runtime.modules}</argument>
                <argument>--no-header-files</argument>
                <argument>--no-man-pages</argument>
                <argument>--generate-cds-archive</argument>
                <argument>--output</argument>
                <argument>${home}/runtime</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- Makes the archive of classes, as the first start of a node does. This start ends at once. -->
            <id>archive</id>
            <phase>${other-packages.phase}</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${home}/bin/torc</executable>
              <arguments>
                <argument>server</argument>
                <argument>--help</argument>
              </arguments>
              <outputFile>${project.build.directory}/archive.txt</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>completion</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${home}/runtime/bin/java</executable>
              <arguments>
                <argument>-jar</argument>
                <argument>${home}/torc.jar</argument>
                <argument>generate-completion</argument>
              </arguments>
              <outputFile>${home}/completion/torc.bash</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>tar</id>
            <phase>${other-packages.phase}</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <finalName>torc-${project.version}</finalName>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <descriptors>
                <descriptor>src/assembly/tar.xml</descriptor>
                <descriptor>src/assembly/tar-arm64.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>1.15</version>
        <executions>
          <execution>
            <id>deb</id>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <changesEnabled>false</changesEnabled>
              <controlDir>${project.build.directory}/deb/amd64</controlDir>
              <deb>${project.build.directory}/torc_${project.version}_amd64.deb</deb>
              <dataSet>
                <data>
                  <type>directory</type>
                  <src>${home}</src>
                  <excludes>conf/torc.conf,LICENSE,bin/*,runtime/bin/*,runtime/lib/jspawnhelper</excludes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/lib/torc</prefix>
                  </mapper>
                </data>
                <data>
                  <type>directory</type>
                  <src>${home}</src>
                  <includes>bin/*,runtime/bin/*,runtime/lib/jspawnhelper</includes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/lib/torc</prefix>
                    <filemode>755</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.build.directory}/deb/torc.conf</src>
                  <dst>/etc/torc/torc.conf</dst>
                  <mapper>
                    <type>perm</type>
                    <filemode>640</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/deb/default</src>
                  <dst>/etc/default/torc</dst>
                  <mapper>
                    <type>perm</type>
                    <filemode>640</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/deb/torc.service</src>
                  <dst>/lib/systemd/system/torc.service</dst>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/../../LICENSE</src>
                  <dst>/usr/share/doc/torc/copyright</dst>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/torc</linkName>
                  <linkTarget>/usr/lib/torc/bin/torc</linkTarget>
                  <symlink>true</symlink>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/share/bash-completion/completions/torc</linkName>
                  <linkTarget>/usr/lib/torc/completion/torc.bash</linkTarget>
                  <symlink>true</symlink>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/share/zsh/vendor-completions/_torc</linkName>
                  <linkTarget>/usr/lib/torc/completion/_torc</linkTarget>
                  <symlink>true</symlink>
                </data>
              </dataSet>
            </configuration>
          </execution>
          <execution>
            <id>deb-arm64</id>
            <phase>${other-packages.phase}</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <changesEnabled>false</changesEnabled>
              <controlDir>${project.build.directory}/deb/arm64</controlDir>
              <deb>${project.build.directory}/torc_${project.version}_arm64.deb</deb>
              <dataSet>
                <data>
                  <type>directory</type>
                  <src>${home.arm64}</src>
                  <excludes>conf/torc.conf,LICENSE,bin/*</excludes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/lib/torc</prefix>
                  </mapper>
                </data>
                <data>
                  <type>directory</type>
                  <src>${home.arm64}</src>
                  <includes>bin/*</includes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/lib/torc</prefix>
                    <filemode>755</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.build.directory}/deb/torc.conf</src>
                  <dst>/etc/torc/torc.conf</dst>
                  <mapper>
                    <type>perm</type>
                    <filemode>640</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/deb/default</src>
                  <dst>/etc/default/torc</dst>
                  <mapper>
                    <type>perm</type>
                    <filemode>640</filemode>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/deb/torc.service</src>
                  <dst>/lib/systemd/system/torc.service</dst>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/../../LICENSE</src>
                  <dst>/usr/share/doc/torc/copyright</dst>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/torc</linkName>
                  <linkTarget>/usr/lib/torc/bin/torc</linkTarget>
                  <symlink>true</symlink>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/share/bash-completion/completions/torc</linkName>
                  <linkTarget>/usr/lib/torc/completion/torc.bash</linkTarget>
                  <symlink>true</symlink>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/share/zsh/vendor-completions/_torc</linkName>
                  <linkTarget>/usr/lib/torc/completion/_torc</linkTarget>
                  <symlink>true</symlink>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The image has packages of Debian, which apt downloads. -->
      <id>image</id>
      <activation>
        <file>
          <exists>/usr/bin/apt-get</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>base-layer</id>
                <phase>${other-packages.phase}</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${project.basedir}/src/image/base-layer</executable>
                  <arguments>
                    <argument>${project.build.directory}/image</argument>
                  </arguments>
                  <outputFile>${project.build.directory}/base-layer.txt</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.google.cloud.tools</groupId>
            <artifactId>jib-maven-plugin</artifactId>
            <version>3.5.4</version>
            <executions>
              <execution>
                <id>image</id>
                <phase>${other-packages.phase}</phase>
                <goals>
                  <goal>buildTar</goal>
                </goals>
                <configuration>
                  <from>
                    <image>tar://${project.build.directory}/image/base.tar</image>
                  </from>
                  <to>
                    <image>torc:${project.version}</image>
                  </to>
                  <outputPaths>
                    <tar>${project.build.directory}/torc-${project.version}-image-amd64.tar</tar>
                  </outputPaths>
                  <extraDirectories>
                    <paths>
                      <path>
                        <from>${home}</from>
                        <into>/usr/lib/torc</into>
                        <excludes>
                          <exclude>completion/**</exclude>
                        </excludes>
                      </path>
                    </paths>
                    <permissions>
                      <permission>
                        <file>/usr/lib/torc/bin/*</file>
                        <mode>755</mode>
                      </permission>
                      <permission>
                        <file>/usr/lib/torc/runtime/bin/*</file>
                        <mode>755</mode>
                      </permission>
                      <permission>
                        <file>/usr/lib/torc/runtime/lib/jspawnhelper</file>
                        <mode>755</mode>
                      </permission>
                    </permissions>
                  </extraDirectories>
                  <container>
                    <format>OCI</format>
                    <filesModificationTime>${project.build.outputTimestamp}</filesModificationTime>
                    <user>10001:10001</user>
                    <workingDirectory>/var/lib/torc</workingDirectory>
                    <entrypoint>/usr/bin/torc</entrypoint>
                    <args>server</args>
                    <environment>
                      <LC_ALL>C.UTF-8</LC_ALL>
                      <RUNTIME_DIRECTORY>/run/torc</RUNTIME_DIRECTORY>
                      <TORC_BIND>0.0.0.0</TORC_BIND>
                      <TORC_DATA>/var/lib/torc</TORC_DATA>
                    </environment>
                    <ports>
                      <port>7001</port>
                      <port>8001</port>
                      <port>9001</port>
                      <port>17001</port>
                      <port>17001/udp</port>
                      <port>27001</port>
                    </ports>
                    <volumes>
                      <volume>/var/lib/torc</volume>
                    </volumes>
                  </container>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
