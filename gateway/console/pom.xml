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
  <artifactId>vecraft-console</artifactId>
  <name>Vecraft: the console in the browser</name>
  <properties>
    <!-- Not all libraries of the page are on Maven Central. A mirror is named with -Dnpm.registry=URL. -->
    <npm.registry>https://registry.npmjs.org</npm.registry>
    <npm.directory>${project.build.directory}/npm</npm.directory>
    <vendor.directory>${project.build.outputDirectory}/io/vecraft/console/page/vendor</vendor.directory>
  </properties>
  <dependencies>
    <dependency><groupId>io.vecraft</groupId><artifactId>vecraft-edge</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- It uses the proxy of Maven's settings, and keeps the archives in the local repository. -->
      <plugin>
        <groupId>io.github.download-maven-plugin</groupId>
        <artifactId>download-maven-plugin</artifactId>
        <version>2.2.0</version>
        <configuration>
          <outputDirectory>${npm.directory}</outputDirectory>
          <alwaysVerifyChecksum>true</alwaysVerifyChecksum>
        </configuration>
        <executions>
          <execution>
            <id>preact</id>
            <phase>generate-resources</phase>
            <goals><goal>wget</goal></goals>
            <configuration>
              <url>${npm.registry}/preact/-/preact-11.3.0.tgz</url>
              <sha512>c15ae4f0981883aa6b445bdd1acb0f23e64314d29ce6c0258a1b68bd0ffd6622d882a72d40c182ce55ee3d4798b803bb5b08d33cb86fb2b0fec4cac766a74a7e</sha512>
              <outputFileName>preact.tgz</outputFileName>
            </configuration>
          </execution>
          <execution>
            <id>htm</id>
            <phase>generate-resources</phase>
            <goals><goal>wget</goal></goals>
            <configuration>
              <url>${npm.registry}/htm/-/htm-3.1.1.tgz</url>
              <sha512>f7cdd5ca0f0dc1413b26467a3663aaa4267eb21d5b2afda2613954933956980e490f669c2a8c5de0a5716cc9b15fff399ad7dd9c399316834a720e43180bf135</sha512>
              <outputFileName>htm.tgz</outputFileName>
            </configuration>
          </execution>
          <execution>
            <id>umap-js</id>
            <phase>generate-resources</phase>
            <goals><goal>wget</goal></goals>
            <configuration>
              <url>${npm.registry}/umap-js/-/umap-js-1.4.0.tgz</url>
              <sha512>c71a6f885f7050ee8dc6bc7e0b9f12a0381e6be8763e755a44f2837a55afd07a2d998e817967a1d2400f268ba67ea524cd4be8c06b187cc6e7b162346fd768f8</sha512>
              <outputFileName>umap-js.tgz</outputFileName>
            </configuration>
          </execution>
          <execution>
            <id>papaparse</id>
            <phase>generate-resources</phase>
            <goals><goal>wget</goal></goals>
            <configuration>
              <url>${npm.registry}/papaparse/-/papaparse-5.7.2.tgz</url>
              <sha512>c913d2a0a7aebe775ac48c8aed8601434640f4ebc5ec3903207e0f601e51a3b9548b79c1f21421a842c7949d43c32ad36b6e63391ca1ca21b43ac37545b05d84</sha512>
              <outputFileName>papaparse.tgz</outputFileName>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>vendor</id>
            <phase>generate-resources</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <untar src="${npm.directory}/preact.tgz" dest="${npm.directory}/preact" compression="gzip"/>
                <untar src="${npm.directory}/htm.tgz" dest="${npm.directory}/htm" compression="gzip"/>
                <untar src="${npm.directory}/umap-js.tgz" dest="${npm.directory}/umap-js" compression="gzip"/>
                <untar src="${npm.directory}/papaparse.tgz" dest="${npm.directory}/papaparse" compression="gzip"/>
                <copy file="${npm.directory}/preact/package/dist/preact.mjs" tofile="${vendor.directory}/preact.js" overwrite="true"/>
                <copy file="${npm.directory}/preact/package/hooks/dist/hooks.mjs" tofile="${vendor.directory}/hooks.js" overwrite="true"/>
                <copy file="${npm.directory}/htm/package/dist/htm.module.js" tofile="${vendor.directory}/htm.js" overwrite="true"/>
                <copy file="${npm.directory}/umap-js/package/lib/umap-js.min.js" tofile="${vendor.directory}/umap.js" overwrite="true"/>
                <!-- An import map would be an inline script, which the content security policy forbids. -->
                <replace file="${vendor.directory}/hooks.js" token="from&quot;preact&quot;" value="from&quot;./preact.js&quot;" encoding="UTF-8" failOnNoReplacements="true"/>
                <!-- Papa Parse is published as a CommonJS script only. -->
                <concat destfile="${vendor.directory}/papaparse.js" encoding="UTF-8">
                  <header filtering="false">const exports = {}, module = {exports};</header>
                  <file file="${npm.directory}/papaparse/package/papaparse.min.js"/>
                  <footer filtering="false">;export default module.exports;</footer>
                </concat>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
