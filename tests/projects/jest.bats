#!/usr/bin/env bats
# jest.bats - a night with npm and Jest. husky runs commitlint on each commit.

load ../support/helpers
load ../support/run
load project_night

SETUP='npm ci'
CHECK='npm test'

setup() {
    in_new_project
    echo node_modules/ >.gitignore
    # commitlint names TypeScript as a peer. It is large, and nothing here needs it.
    echo legacy-peer-deps=true >.npmrc
    write package.json <<'END'
{
  "name": "shop",
  "private": true,
  "scripts": {"prepare": "husky", "test": "jest --runInBand"},
  "commitlint": {"extends": ["@commitlint/config-conventional"]},
  "devDependencies": {
    "@commitlint/cli": "21.4.0",
    "@commitlint/config-conventional": "21.4.0",
    "husky": "9.1.7",
    "jest": "30.5.2"
  }
}
END
    write .husky/commit-msg <<'END'
commitlint --edit "$1"
head -n 1 "$1" >>"$TOP/linted"
END
    write src/add.js <<<'exports.add = (a, b) => a + b;'
    write src/add.test.js <<<'test("adds", () => expect(require("./add").add(1, 2)).toBe(3));'
    npm install --package-lock-only --ignore-scripts

    begin_project --setup-when package-lock.json --message 'feat: {{subject}}'
}

@test "a night with Jest, husky and commitlint" {
    run -1 git commit --allow-empty -m "Add doubling."
    has "$output" type-empty

    task "Add doubling." <<'END'
echo 'exports.double = (a) => 2 * a;' >src/double.js
echo 'test("doubles", () => expect(require("./double").double(2)).toBe(4));' >src/double.test.js
$CHECK
END
    task "Add negation" <<'END'
echo 'exports.negate = (a) => -a;' >src/negate.js
echo 'test("negates", () => expect(require("./negate").negate(2)).toBe(-2));' >src/negate.test.js
END
    task "Break the sum" <<'END'
echo 'exports.add = (a, b) => a - b;' >src/add.js
END
    task "Pad the prices" <<'END'
npm install --save-exact left-pad@1.3.0
echo 'test("pads", () => expect(require("left-pad")(7, 3, 0)).toBe("007"));' >src/pad.test.js
END
    all_lands_but_the_break done,done,failed,done "Received: -1"

    local landed
    landed=$(git log --format=%s | sort)
    same "$(paste -sd, - <<<"$landed")" "chore: begin,feat: add doubling,feat: add negation,feat: pad the prices"
    same "$(sort -u "$TOP/linted" | grep -Fx "$landed")" "$landed"
    test ! -e node_modules/left-pad

    fresh_clone_passes
    has "$output" "4 passed, 4 total"
}
