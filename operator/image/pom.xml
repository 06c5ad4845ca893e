<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vecraft</groupId>
    <artifactId>vecraft</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>vecraft-image</artifactId>
  <!-- Not "pom": Jib leaves those out. -->
  <packaging>jar</packaging>
  <name>Vecraft: container image</name>
  <description>One image for every role and the operator, built without a container engine; see the profile "image" of the parent.</description>

  <properties>
    <image.name>vecraft:dev</image.name>
    <image.base>scratch</image.base>
    <image.architecture>amd64</image.architecture>
    <layers>${project.build.directory}/layers</layers>
  </properties>

  <!-- Built before. Their jars come with the layers. Jib would add those of runtime scope once more, also those for other platforms. -->
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-program</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-operator</artifactId><version>${project.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>layers</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/layers</executable>
              <arguments>
                <argument>${java.home}</argument>
                <argument>${image.architecture}</argument>
                <argument>${layers}</argument>
                <argument>${project.basedir}/../../gateway/program/target/dist/lib</argument>
                <argument>${project.basedir}/../kubernetes/target/dist/lib</argument>
              </arguments>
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
            <phase>package</phase>
            <goals><goal>buildTar</goal></goals>
            <configuration>
              <from>
                <image>${image.base}</image>
                <platforms><platform><architecture>${image.architecture}</architecture><os>linux</os></platform></platforms>
              </from>
              <to><image>${image.name}</image></to>
              <outputPaths><tar>${project.build.directory}/vecraft-image.tar</tar></outputPaths>
              <!-- One layer each, the one that changes most seldom first. -->
              <extraDirectories>
                <paths>
                  <path><from>${layers}/runtime</from><into>/</into></path>
                  <path><from>${layers}/libraries</from><into>/</into></path>
                  <path><from>${layers}/vecraft</from><into>/</into></path>
                </paths>
                <permissions>
                  <permission><file>/opt/java/bin/*</file><mode>755</mode></permission>
                  <permission><file>/opt/java/lib/jspawnhelper</file><mode>755</mode></permission>
                  <permission><file>/lib*/**</file><mode>755</mode></permission>
                  <permission><file>/**/ld-linux*</file><mode>755</mode></permission>
                  <!-- A new volume gets the mode of the folder that it covers. -->
                  <permission><file>/data</file><mode>777</mode></permission>
                  <permission><file>/tmp</file><mode>777</mode></permission>
                </permissions>
              </extraDirectories>
              <container>
                <mainClass>io.vecraft.program.cli.Vecraft</mainClass>
                <entrypoint>
                  <arg>/opt/java/bin/java</arg>
                  <arg>@/opt/vecraft/server.args</arg>
                  <arg>-jar</arg>
                  <arg>/opt/vecraft/lib/vecraft-program.jar</arg>
                </entrypoint>
                <args><arg>--help</arg></args>
                <environment><LANG>C.UTF-8</LANG><LC_ALL>C.UTF-8</LC_ALL><HF_HOME>/tmp/huggingface</HF_HOME></environment>
                <user>65532:65532</user>
                <workingDirectory>/</workingDirectory>
                <creationTime>EPOCH</creationTime>
                <format>Docker</format>
                <labels>
                  <org.opencontainers.image.title>Vecraft</org.opencontainers.image.title>
                  <org.opencontainers.image.licenses>Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND (EPL-2.0 OR LGPL-2.1-only) AND BSD-2-Clause AND BSD-3-Clause AND MIT AND MIT-0 AND CC0-1.0 AND BSL-1.0 AND MPL-2.0 AND LGPL-2.1-or-later AND GPL-3.0-or-later WITH GCC-exception-3.1</org.opencontainers.image.licenses>
                </labels>
              </container>
              <allowInsecureRegistries>false</allowInsecureRegistries>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <!-- Without a choice, the image is for the processor of this machine. -->
  <profiles>
    <profile>
      <id>image-on-arm</id>
      <activation><os><arch>aarch64</arch></os></activation>
      <properties><image.architecture>arm64</image.architecture></properties>
    </profile>
  </profiles>
</project>
