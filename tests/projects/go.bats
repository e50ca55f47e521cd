#!/usr/bin/env bats
# go.bats - a night with a Go module. Its dependency comes from a proxy that is a folder.

load ../support/helpers
load ../support/run
load project_night

SETUP='go mod download'
CHECK='go test -v ./...'

publish_module() (
    local versions=$TOP/proxy/example.org/padding/@v
    git init -q -b main "$TOP/padding"
    cd "$TOP/padding"
    write go.mod <<<'module example.org/padding'
    write padding.go <<<'package padding; func Pad(digit string) string { return "00" + digit }'
    git add -A
    git commit -qm begin

    write "$versions/list" <<<v1.0.0
    write "$versions/v1.0.0.info" <<<'{"Version": "v1.0.0"}'
    write "$versions/v1.0.0.mod" <go.mod
    git archive --prefix=example.org/padding@v1.0.0/ -o "$versions/v1.0.0.zip" HEAD
)

setup() {
    in_new_project
    # Without -modcacherw, bats could not remove the downloaded modules.
    export GOPROXY=file://$TOP/proxy GOSUMDB=off GOPATH=$TOP/go GOCACHE=$TOOLS/go GOFLAGS=-modcacherw
    publish_module

    go mod init example.org/shop
    write add.go <<<'package shop; func Add(a, b int) int { return a + b }'
    write add_test.go <<'END'
package shop
import "testing"
func TestAdd(t *testing.T) { if Add(1, 2) != 3 { t.Fail() } }
END

    begin_project
}

@test "a night with Go" {
    task "Add doubling" <<'END'
echo 'package shop; func Double(a int) int { return 2 * a }' >double.go
echo 'package shop
import "testing"
func TestDouble(t *testing.T) { if Double(2) != 4 { t.Fail() } }' >double_test.go
$CHECK
END
    task "Add negation" <<'END'
echo 'package shop; func Negate(a int) int { return -a }' >negate.go
echo 'package shop
import "testing"
func TestNegate(t *testing.T) { if Negate(2) != -2 { t.Fail() } }' >negate_test.go
END
    task "Break the sum" <<'END'
echo 'package shop; func Add(a, b int) int { return a - b }' >add.go
END
    task "Pad the prices" <<'END'
echo 'package shop
import ("testing"; "example.org/padding")
func TestPad(t *testing.T) { if padding.Pad("7") != "007" { t.Fail() } }' >pad_test.go
go get example.org/padding@v1.0.0
END
    all_lands_but_the_break done,done,failed,done "FAIL: TestAdd"

    fresh_clone_passes
    same "$(grep -c '^--- PASS' <<<"$output")" 4
}
