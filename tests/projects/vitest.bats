#!/usr/bin/env bats
# vitest.bats - a night with Vitest in a pnpm workspace. The tests reach the library through a link in node_modules.

load ../support/helpers
load ../support/run
load project_night

SETUP='pnpm install --frozen-lockfile'
CHECK='pnpm test'

setup() {
    npm install --prefix "$TOOLS/pnpm" --no-package-lock pnpm@12.31.0
    PATH=$TOOLS/pnpm/node_modules/.bin:$PATH

    in_new_project
    echo node_modules/ >.gitignore
    write pnpm-workspace.yaml <<<'packages: ["packages/*"]'
    write package.json <<'END'
{
  "private": true,
  "scripts": {"test": "vitest run --no-isolate --no-file-parallelism"},
  "devDependencies": {"vite": "8.4.6", "vitest": "5.1.2"}
}
END
    write packages/lib/package.json <<<'{"name": "lib", "version": "1.0.0", "type": "module"}'
    write packages/lib/add.js <<<'export const add = (a, b) => a + b;'
    write packages/app/package.json <<<'{"name": "app", "type": "module", "dependencies": {"lib": "workspace:*"}}'
    write packages/app/add.test.js <<'END'
import {expect, test} from "vitest";
import {add} from "lib/add.js";
test("adds", () => expect(add(1, 2)).toBe(3));
END
    pnpm install --lockfile-only

    begin_project
}

@test "a night with Vitest in a pnpm workspace" {
    task "Add doubling" <<'END'
echo 'export const double = (a) => 2 * a;' >packages/lib/double.js
echo 'import {expect, test} from "vitest";
import {double} from "lib/double.js";
test("doubles", () => expect(double(2)).toBe(4));' >packages/app/double.test.js
$CHECK
END
    task "Add negation" <<'END'
echo 'export const negate = (a) => -a;' >packages/lib/negate.js
echo 'import {expect, test} from "vitest";
import {negate} from "lib/negate.js";
test("negates", () => expect(negate(2)).toBe(-2));' >packages/app/negate.test.js
END
    task "Break the sum" <<'END'
echo 'export const add = (a, b) => a - b;' >packages/lib/add.js
END
    task "Pad the prices" <<'END'
pnpm --filter app add --save-exact left-pad@1.3.0
echo 'import {expect, test} from "vitest";
import pad from "left-pad";
test("pads", () => expect(pad(7, 3, 0)).toBe("007"));' >packages/app/pad.test.js
END
    all_lands_but_the_break done,done,failed,done "expected -1 to be 3"
    test ! -e packages/app/node_modules/left-pad

    fresh_clone_passes
    has "$output" "4 passed (4)"
}
