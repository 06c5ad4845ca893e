# A tag such as v0.6.0 builds the release on each platform, and publishes it once every file has been tried.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    steps:
      - uses: actions/checkout@v4
      - name: Check that the tag names the version
        run: grep -F "<revision>${GITHUB_REF_NAME#v}</revision>" pom.xml
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25"}
      - uses: actions/setup-python@v5
        with: {python-version-file: .python-version}
      - uses: actions/setup-node@v4
        with: {node-version: "26"}
      - uses: azure/setup-helm@v4
      - run: VECRAFT_REPOSITORY=$(echo "ghcr.io/$GITHUB_REPOSITORY" | tr '[:upper:]' '[:lower:]') ./vecraft package release
      - run: gateway/package/try-release
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.runner }}
          path: target/release

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with: {path: built}
      - name: Join the platforms
        run: |
          mkdir release
          for platform in built/*; do cp "$platform"/* release/; done
          cat built/*/SHA256SUMS >release/SHA256SUMS
          cd release && sha256sum -c SHA256SUMS
      - name: Publish one image for both platforms
        run: |
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for archive in release/vecraft-image-*.tar; do
            image=$(docker load -q -i "$archive" | sed -n 's/^Loaded image: //p')
            architecture=$(docker image inspect -f '{{.Architecture}}' "$image")
            docker tag "$image" "$image-$architecture"
            docker push "$image-$architecture"
          done
          docker manifest create "$image" "$image-amd64" "$image-arm64"
          docker manifest push "$image"
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes release/*
