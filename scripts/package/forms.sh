# Turns the installation in the folder "$top" into the forms of the package; to be sourced by dist.sh.
# shellcheck shell=bash disable=SC2154

PARTS=$ROOT/scripts/package

# Log4j needs java.desktop.
MODULES=(java.{base,desktop,instrument,logging,management,naming,net.http,security.jgss,security.sasl,sql,xml}
  jdk.{httpserver,jcmd,jdwp.agent,jfr,management,management.agent,naming.dns,net,security.auth,security.jgss}
  jdk.unsupported)

# Kafka's tools need these jars besides those of a node.
TOOL_JARS=(kafka-tools kafka-tools-api kafka-share-coordinator argparse4j commons-validator jackson-dataformat-csv
  jackson-datatype-jdk8)

deb_architecture() { if [[ $runtime == yes ]]; then dpkg --print-architecture; else echo all; fi; }

# The package names its builder as the maintainer, from DEBFULLNAME and DEBEMAIL, as Debian's own tools do.
deb_email() { echo "${DEBEMAIL:-$(git -C "$ROOT" config user.email 2>/dev/null || echo "$(id -un)@localhost")}"; }
deb_maintainer() { echo "${DEBFULLNAME:-Tidemark} <$(deb_email)>"; }

package_name() {
  case $form-$runtime in
    release-*) echo "release-$version" ;;
    junit-*) echo "tidemark-junit-$version.jar" ;;
    chart-*) echo "tidemark-chart.tgz" ;;
    image-*) echo "tidemark-$version-image-$(uname -m).tar" ;;
    deb-*) echo "tidemark_${version//-/\~}_$(deb_architecture).deb" ;;
    *-yes) echo "tidemark-$version-$(uname -s | tr '[:upper:]' '[:lower:]')-$(uname -m).tar.gz" ;;
    *) echo "tidemark-$version.tar.gz" ;;
  esac
}

# Gives the files in the folder $1 the same time and rights in every build.
level_files() {
  chmod -R u+w,go+rX,go-w "$1"
  find "$1" -exec touch -h -d 2026-01-01T00:00:00Z {} + 2>/dev/null || true
}

add_kafka_tools() {
  local tools=$ROOT/scripts/kafka-tools name
  fetch_libraries "$tools" "Kafka's tools"
  mkdir "$top/bin/kafka-tools" "$top/lib/kafka-tools"
  cp "$tools/log4j2.xml" "$top/bin/kafka-tools/"
  for name in "${TOOL_JARS[@]}"; do
    cp "$tools/target/lib/$name"-[0-9]*.jar "$top/lib/kafka-tools/"
  done
}

add_runtime() {
  local from=${jdk:-$(newest_jdk)}
  [[ -n $from ]] || die "--runtime needs a JDK with jlink; name one with --jdk"
  echo "linking a runtime from $from" >&2
  # Log4j needs only the beans of java.desktop, and none of its windows, fonts, pictures or sound. Every package must
  # keep a class, so these go: the nested ones, and the largest packages but for one class of each.
  "$from/bin/jlink" -J-XX:TieredStopAtLevel=1 --add-modules "$(IFS=, && echo "${MODULES[*]}")" --no-header-files \
    --exclude-resources 'regex:/java.desktop/((javax/swing|sun/(awt/X11|font|java2d|print|swing)|com/sun/(java|media))/.*[$].*'\
'|sun/awt/X11/(?!XToolkit[.])[^/]*|javax/swing/J[^/]*|javax/swing/text/(?!Element[.])[^/]*'\
'|(com/sun/media/sound|com/sun/imageio/plugins/tiff|sun/font|sun/print)/(?!(Toolkit|TIFFIFD|Font2D|PathGraphics)[.])[^/]*'\
'|javax/swing/plaf/(basic|metal|nimbus|synth)/(?![A-Za-z]*LookAndFeel[.])[^/]*)' \
    --no-man-pages --strip-java-debug-attributes --output "$top/runtime" >&2
  rm -f "$top"/runtime/lib/lib{awt_xawt,fontmanager,freetype,javajpeg,jawt,jsound,lcms,mlib_image,splashscreen}.so
  # The bytes of Java's class archive depend on the working directory, the locale, the collector and the heap.
  (cd "$top" && cd / && LC_ALL=C.UTF-8 "$OLDPWD/runtime/bin/java" -Xshare:dump -XX:+UseG1GC -Xms128m -Xmx128m >/dev/null)
  echo "removing the native libraries of other platforms" >&2
  rm -f "$top"/lib/{annotations,error_prone_annotations,j2objc-annotations,jspecify,jsr305,listenablefuture}-[0-9]*.jar
  find "$top/lib" -name '*.jar' -exec "$from/bin/java" -XX:TieredStopAtLevel=1 "$PARTS/SlimJars.java" runtime {} +
  cp -p "$PARTS/image.sh" "$top/bin/"
  echo "compressing" >&2
}

pack_deb() {
  local tree=$work/deb needs_java=', default-jre-headless (>= 2:1.25) | java25-runtime-headless' level=1
  [[ $runtime == no ]] || needs_java='' level=6
  umask 022
  mkdir -p "$tree"/{DEBIAN,etc/{default,tidemark},lib/systemd/{system,system-generators},usr/{bin,lib}} \
    "$tree"/usr/share/{doc/tidemark,bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d}
  "$top/bin/tidemark" completion bash >"$tree/usr/share/bash-completion/completions/tidemark"
  "$top/bin/tidemark" completion zsh >"$tree/usr/share/zsh/vendor-completions/_tidemark"
  "$top/bin/tidemark" completion fish >"$tree/usr/share/fish/vendor_completions.d/tidemark.fish"
  cat "$top/NOTICE" "$top/LICENSE" >"$tree/usr/share/doc/tidemark/copyright"
  gzip -9n >"$tree/usr/share/doc/tidemark/changelog.gz" <<CHANGES
tidemark (${version//-/\~}) unstable; urgency=medium

  * NEWS.gz in this folder lists the changes of each version.

 -- $(deb_maintainer)  $(date -R)
CHANGES
  gzip -9n <"$ROOT/CHANGELOG.md" >"$tree/usr/share/doc/tidemark/NEWS.gz"
  mv "$top" "$tree/usr/lib/tidemark"
  ln -s ../lib/tidemark/bin/tidemark "$tree/usr/bin/tidemark"
  ln -s ../../../lib/tidemark/docs "$tree/usr/share/doc/tidemark/docs"
  install -m 644 "$PARTS/deb/node.properties" "$tree/etc/tidemark/"
  install -m 644 "$PARTS/deb/default" "$tree/etc/default/tidemark"
  install -m 644 "$PARTS/deb/tidemark.service" "$tree/lib/systemd/system/"
  install -m 755 "$PARTS/deb/tidemark-mounts" "$tree/lib/systemd/system-generators/"
  install -m 755 "$PARTS"/deb/{postinst,prerm,postrm} "$tree/DEBIAN/"
  printf '%s\n' /etc/default/tidemark /etc/tidemark/node.properties >"$tree/DEBIAN/conffiles"
  cat >"$tree/DEBIAN/control" <<CONTROL
Package: tidemark
Version: ${version//-/\~}
Architecture: $(deb_architecture)
Maintainer: $(deb_maintainer)
Installed-Size: $(du -sk "$tree" | cut -f 1)
Depends: bash (>= 4.1), passwd, init-system-helpers, libc6, libstdc++6, zlib1g$needs_java
Section: net
Priority: optional
Description: replicated log that speaks the Kafka protocol
 Brokers, controllers, the command tidemark, Kafka's tools and failover drills.
CONTROL
  dpkg-deb --root-owner-group -Zgzip "-z$level" --build "$tree" "$work/package.deb" >/dev/null
  mv "$work/package.deb" "$out"
}

# Packs the folder $1 of "$work" to standard output, with the gzip option $2. GNU tar makes the same bytes in every build.
pack_tarball() {
  local options=()
  if tar --version 2>/dev/null | grep -q GNU; then
    options=(--sort=name --owner=0 --group=0 --numeric-owner)
  fi
  tar "${options[@]}" -cf - -C "$work" "$1" | gzip -n "$2"
}

# Runs Buildah with a store of this build's own, which needs neither a daemon nor a special file system.
own_buildah() { buildah --root "$PWD/store" --runroot "$PWD/run" --storage-driver vfs "$@"; }

# Builds the Dockerfile around "$work/tarball". The files keep their times, because the class archives depend on them.
pack_image() {
  local from=$base container
  [[ ! -d $from ]] || from=$(cd "$from" && pwd)
  mkdir -p "$work/context/target"
  mv "$work/tarball" "$work/context/target/image.tar.gz"
  (
    cd "$work" || exit
    # Without root, the store's files belong to other user ids, and only Buildah can remove them.
    trap 'own_buildah rm --all >/dev/null; own_buildah rmi --all --force >/dev/null' EXIT
    if [[ $from == /* ]]; then
      container=$(own_buildah from scratch)
      own_buildah add --quiet "$container" "$from" /
      from=$(own_buildah commit --quiet --rm "$container")
    fi
    own_buildah build --isolation chroot ${from:+--from "$from"} --file "$ROOT/Dockerfile" --disable-compression=false \
      --label "org.opencontainers.image.version=$version" --label "org.opencontainers.image.revision=$(own_commit)" \
      --tag "oci-archive:image.tar:localhost/tidemark:$version" context >&2
  )
  mv "$work/image.tar" "$out"
}

# A packed chart is a tarball of its folder, so this needs no Helm. The chart gets the version of the sources.
pack_chart() {
  cp -R "$ROOT/config/helm/tidemark" "$work/"
  cp "$ROOT/LICENSE" "$work/tidemark/"
  sed -E "s/^(version|appVersion):.*/\1: \"$version\"/" "$ROOT/config/helm/tidemark/Chart.yaml" >"$work/tidemark/Chart.yaml"
  level_files "$work/tidemark"
  pack_tarball tidemark -6 >"$work/chart.tgz"
  mv "$work/chart.tgz" "$out"
}

# The jar has the classes of io.tidemark.junit, and the jars of a node as resources. As Maven dependencies, those would
# give way to the application's own kafka-clients or RocksDB, or replace them.
pack_junit() {
  local tree=$work/junit jar=${JAVA_RELEASE%/*}/bin/jar junit
  mkdir -p "$tree/META-INF/services"
  mv "$top/lib" "$tree/META-INF/tidemark"
  (cd "$tree" && "$jar" --extract --file META-INF/tidemark/*broker-node*.jar io/tidemark/junit)
  rm -r "$tree/io/tidemark/junit/server"
  # Bouncy Castle only issues certificates, and test clusters have no TLS.
  rm -f "$tree"/META-INF/tidemark/bc{pkix,prov,util}-*.jar
  "$JAVA" -XX:TieredStopAtLevel=1 "$PARTS/SlimJars.java" junit "$tree"/META-INF/tidemark/*.jar
  (cd "$tree/META-INF/tidemark" && LC_ALL=C && cksum -- *.jar >jars.txt)
  cp "$top/LICENSE" "$top/NOTICE" "$tree/META-INF/"
  echo io.tidemark.junit.EarlyStart >"$tree/META-INF/services/org.junit.platform.launcher.TestExecutionListener"
  "$jar" --create --date=2026-01-01T00:00:00Z --file "$work/junit.jar" -C "$tree" .
  mv "$work/junit.jar" "$out"
  junit=$(sed -n 's#.*<junit.version>\(.*\)<.*#\1#p' "$ROOT/pom.xml")
  sed -e "s/@VERSION@/$version/" -e "s/@JUNIT@/$junit/" "$PARTS/junit.pom" >"${out%.jar}.pom"
}

# Compiles and runs the program that builds a release. The jars record the rights of their files, hence the umask.
pack_release() {
  local program=$PARTS/release
  umask 022
  require_maven
  fetch_libraries "$program" "the CycloneDX library"
  "${JAVA_RELEASE%/*}/bin/javac" -Xlint:all,-classfile,-path -Werror -proc:none -d "$work/classes" \
    -cp "$program/target/lib/*" "$program"/src/*.java
  DEBEMAIL=$(deb_email) "$JAVA" -cp "$work/classes:$program/target/lib/*" Release "$ROOT" "$version" "$work" "$out" "$jdk" "$base"
}
