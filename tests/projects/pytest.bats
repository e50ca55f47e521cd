#!/usr/bin/env bats
# pytest.bats - a night with pytest and an editable install. The person's own venv is active, and leads to their source.

load ../support/helpers
load ../support/run
load project_night

# No registry is asked: pytest, pip and setuptools are Debian's, and the dependency is a wheel in a folder.
SETUP='python3 -m venv --system-site-packages --without-pip .venv && .venv/bin/python -m pip install --no-build-isolation -e .'
CHECK='.venv/bin/python -m pytest'

python_package() { # python_package NAME
    write pyproject.toml <<END
[build-system]
requires = ["setuptools"]
build-backend = "setuptools.build_meta"

[project]
name = "$1"
version = "1.0"
dependencies = []
END
}

make_wheel() (
    mkdir "$TOP/padding"
    cd "$TOP/padding"
    python_package padding
    write src/padding/__init__.py <<<'def pad(number): return f"{number:03}"'
    python3 -m pip wheel --no-build-isolation --wheel-dir "$PIP_FIND_LINKS" .
)

setup() {
    in_new_project
    export PATH=/usr/bin:$PATH PIP_NO_INDEX=1 PIP_FIND_LINKS=$TOP/wheels PYTEST_DISABLE_PLUGIN_AUTOLOAD=1
    make_wheel

    printf '%s\n' .venv/ __pycache__/ '*.egg-info/' >.gitignore
    python_package shop
    write src/shop/__init__.py <<<'def add(a, b): return a + b'
    write tests/test_add.py <<'END'
from shop import add
def test_add(): assert add(1, 2) == 3
END

    begin_project
}

@test "a night with pytest, started in an active venv" {
    task "Add doubling" <<'END'
echo 'def double(a): return 2 * a' >src/shop/double.py
echo 'from shop.double import double
def test_double(): assert double(2) == 4' >tests/test_double.py
$CHECK
END
    task "Add negation" <<'END'
echo 'def negate(a): return -a' >src/shop/negate.py
echo 'from shop.negate import negate
def test_negate(): assert negate(2) == -2' >tests/test_negate.py
END
    task "Break the sum" <<'END'
echo 'def add(a, b): return a - b' >src/shop/__init__.py
END
    task "Pad the prices" <<'END'
sed -i 's/^dependencies = .*/dependencies = ["padding==1.0"]/' pyproject.toml
echo 'from padding import pad
def test_pad(): assert pad(7) == "007"' >tests/test_pad.py
END
    # shellcheck disable=SC1091
    source .venv/bin/activate
    export PYTHONPATH=$PWD/src
    all_lands_but_the_break done,done,failed,done "assert -1 == 3"

    # The person's venv is as it was.
    unset PYTHONPATH
    same "$(python -c 'import shop; print(shop.__file__)')" "$(pwd -P)/src/shop/__init__.py"
    run -1 python -c 'import padding'
    deactivate

    fresh_clone_passes
    has "$output" "4 passed"
}
