# Reads the XML reports of Maven's tests for .ci/run; to be sourced in the root of the sources, not run.
# shellcheck shell=bash

# Runs the awk program $1 on all reports. It can call attribute(name) for an attribute of the current line's element.
read_reports() {
  local reports=(./*/target/surefire-reports/TEST-*.xml)
  [[ -e ${reports[0]} ]] || reports=(/dev/null)
  awk '
    function attribute(name) {
      return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
    }'"$1" "${reports[@]}"
}

has_report() { compgen -G "./*/target/surefire-reports/TEST-*.$1.xml" >/dev/null; }

# Prints each test that has a line for which the awk condition $1 holds, as CLASS#METHOD, sorted.
tests_with() {
  read_reports '
    /^ *<testcase / {
      method = attribute("name"); sub(/[([{].*/, "", method)
      class = attribute("classname"); sub(/.*\./, "", class)
    }
    '"$1"' { print class "#" method }' | sort -u
}

failed_tests() { tests_with '/^    <(failure|error)[ >\/]/'; }

# Leaves out the tests that lack a right.
skipped_tests() { tests_with '/^    <skipped[ >\/]/ && !/not allowed here/'; }

# Prints the start of the message of the first failed tests.
print_failures() {
  read_reports '
    /^ *<testcase / { test = attribute("name") }
    /^    <(failure|error)[ >\/]/ && ++shown <= 5 { print test ": " substr(attribute("message"), 1, 800) }'
}

# Prints the broken promises, the first unexplained changes and the last lines of a drill's output $1.
reasons_of_drill() {
  grep '^  NOT ' "$1"
  grep -m 3 -B 1 UNEXPLAINED "$1"
  tail -n 4 "$1"
}

print_slowest_classes() {
  read_reports '
    /^<testsuite / { time = attribute("time"); gsub(",", "", time); printf "%7.1f s  %s\n", time, attribute("name") }' \
    | sort -rn | awk -v most="$1" 'NR == 1 { print "\nSlowest classes:" } NR <= most'
}

print_totals() {
  read_reports '
    /^<testsuite / {
      total += attribute("tests"); failed += attribute("errors") + attribute("failures"); skipped += attribute("skipped")
    }
    END { if (total) printf "%d passed, %d failed, %d skipped\n", total - failed - skipped, failed, skipped }'
}

# Prints the seconds $1 as minutes and seconds.
minutes() { printf '%4d:%02d' $(($1 / 60)) $(($1 % 60)); }
