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
  <artifactId>vecraft-program</artifactId>
  <name>Vecraft: the program</name>
  <description>Has no code: it assembles target/dist, and tests the assembled server.</description>
  <properties>
    <duplicate.classes.phase>validate</duplicate.classes.phase>
  </properties>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-cli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>vecraft-program</finalName>
    <plugins>
      <!-- A build of an older commit may have left classes and jars here, which would hide those of the other modules. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>no-classes</id>
            <phase>initialize</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset><directory>${project.build.outputDirectory}</directory></fileset>
                <fileset>
                  <directory>${project.build.directory}/dist/lib</directory>
                  <includes><include>vecraft-*.*.jar</include></includes>
                  <excludes><exclude>*-${project.version}.jar</exclude></excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.github.git-commit-id</groupId>
        <artifactId>git-commit-id-maven-plugin</artifactId>
        <version>10.1.1</version>
        <executions><execution><phase>generate-resources</phase><goals><goal>revision</goal></goals></execution></executions>
        <configuration>
          <!-- pip makes a partial clone, which only git itself reads. -->
          <useNativeGit>true</useNativeGit>
          <dotGitDirectory>${project.basedir}/../../.git</dotGitDirectory>
          <failOnNoGitDirectory>false</failOnNoGitDirectory>
          <failOnUnableToExtractRepoInfo>false</failOnUnableToExtractRepoInfo>
          <abbrevLength>8</abbrevLength>
          <includeOnlyProperties><property>^git.(commit.id.abbrev|dirty)$</property></includeOnlyProperties>
          <generateGitPropertiesFile>true</generateGitPropertiesFile>
          <generateGitPropertiesFilename>${project.build.outputDirectory}/vecraft-commit.properties</generateGitPropertiesFilename>
        </configuration>
      </plugin>
      <!-- target/dist/lib holds the program and all that it needs; the jar's manifest names the rest. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
          <!-- The manifest lists all dependencies, which change without any file of this module. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifest>
              <mainClass>io.vecraft.program.cli.Vecraft</mainClass>
              <addClasspath>true</addClasspath>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
              <useBaseVersion>true</useBaseVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
