# Forwards to Meson and to the scripts; nothing is built here.
BUILD ?= build
MESON_ARGS ?=
# With SMALL=1, judges, soak, fuzz, bench, experiment and coverage do a small part of their work. Each target says which.
SMALL ?=

.PHONY: all test-programs demo check check-long check-all check-dist dist judges soak proof screenshots pictures bench asan asan-programs tidy \
    fuzz format lint manual docs install coverage experiment uninstall clean

all:
	./scripts/setup.sh $(BUILD) $(MESON_ARGS)
	ninja -C $(BUILD) product

test-programs: all
	ninja -C $(BUILD)

demo:
	BUILD=$(BUILD) ./scripts/demo.sh

check:
	./scripts/deps.sh check
	$(MAKE) all
	./scripts/test.sh $(BUILD) quick

# The tests that neither tests/quick.txt nor tests/costly.txt names. CI runs them, and `check`.
check-long:
	./scripts/deps.sh check-long
	$(MAKE) test-programs
	./scripts/test.sh $(BUILD) long

# Every check. It resumes where it has stopped. PARTS: only these; `scripts/check_all.py --help` lists them.
check-all:
	scripts/check_all.py --build $(BUILD) $(PARTS)

# See docs/internals/release.md.
dist:
	./scripts/deps.sh dist
	packaging/dist.sh $(BUILD)-dist dist

check-dist: dist
	./scripts/deps.sh check-dist
	DIST=dist DIST_BUILD=$(BUILD)-dist bats tests/release/dist.bats tests/release/systems.bats

# Claude Code, Codex and OpenClaw themselves connect; 1.5 GB of packages from npm, kept in the build
# directory. No part of `make check`. SMALL: one test of one client.
judges: all
	meson test -C $(BUILD) --print-errorlogs --suite clients --logbase testlog-judges $(if $(SMALL),--test-args small)

# Three copies and a cluster, all layers at once, every kind of mishap: looks for what no other test thinks of.
# It takes an hour, or SECONDS, after 10,000 seeds of the simulator. Then each search runs for a sixth of that time.
# SMALL: 20 seeds, one short round of each soak, and no search.
soak:
	./scripts/deps.sh check-long
	$(MAKE) test-programs
	$(BUILD)/tests/engine/store/log/test_log_sim $(if $(SMALL),-q -n 20,-n 10000)
	scripts/soak.sh $(BUILD)/strata $(or $(SECONDS),$(if $(SMALL),20,3600)) $(SEED:%=--seed %)
	$(if $(SMALL),,STRATA_SEARCH_SECONDS=$$(($(or $(SECONDS),3600) / 6)) ./scripts/test.sh $(BUILD) costly --suite searches)

# See proof/README.md. CASES=--changed: only the bounded cases that have not passed on this program.
proof:
	./scripts/deps.sh proof
	./scripts/setup.sh $(BUILD) $(MESON_ARGS)
	ninja -C $(BUILD) tests/project/proof_histories tests/project/proof_file_histories
	BUILD=$(BUILD) HISTORIES=100000 proof/check.sh
	proof/bounded/cases.py $(CASES)

screenshots:
	./scripts/deps.sh check-long
	$(MAKE) all
	STRATA=$(BUILD)/strata tests/frontends/serve/node.sh screenshots $(BUILD)/screenshots

# Writes the pictures of the README and the manual.
pictures:
	./scripts/deps.sh check-long
	$(MAKE) all
	STRATA=$(BUILD)/strata tests/frontends/serve/node.sh pictures docs

# Writes the tables of docs/internals/performance.md; ONLY: only these. Use an idle machine.
# SMALL: the quickest benchmarks at their smallest sizes; the others are only loaded, and the page stays as it is.
bench:
	./scripts/bench.sh $(BUILD) $(if $(SMALL),--small) $(ONLY)

# The tests of `check` under AddressSanitizer and UndefinedBehaviorSanitizer; TESTS: these instead.
asan: asan-programs
	./scripts/sanitize.sh $(if $(TESTS),meson test -C $(BUILD)-asan --print-errorlogs -t 4 $(TESTS),./scripts/test.sh $(BUILD)-asan quick)

asan-programs:
	./scripts/deps.sh check
	./scripts/setup.sh $(BUILD)-asan -Doptimization=0 -Dc_args=-g1 -Db_sanitize=address,undefined -Db_lundef=false $(MESON_ARGS)
	ninja -C $(BUILD)-asan programs

# Any finding fails. All files take over an hour; FILES selects some, as scripts/tidy.sh says.
tidy: all
	./scripts/deps.sh style
	./scripts/tidy.sh $(BUILD) $(FILES)

# See docs/internals/failure-rates.md. ONLY: replicas, downtime or one-machine. SMALL: each arm once.
experiment:
	./scripts/deps.sh experiment
	$(MAKE) all
	python3 -B bench/experiment/experiment.py $(BUILD)/strata $(if $(SMALL),--small) $(ONLY:%=--only %)

# SMALL: only what one test of the core reaches.
coverage:
	./scripts/deps.sh coverage
	scripts/coverage.sh $(BUILD)-coverage $(if $(SMALL),small)

# SMALL: 1,000 fixed inputs for one target.
fuzz:
	./scripts/deps.sh check-long
	./scripts/fuzz.sh $(if $(SMALL),0 record)

format:
	./scripts/deps.sh style
	git ls-files '*.c' '*.h' | xargs clang-format -i

lint:
	./scripts/deps.sh lint
	./scripts/lint.sh

# Writes the reference of commands, and the output that the README, the tour and the guides show. Read the difference.
manual: all
	scripts/reference.py $(BUILD)/strata
	scripts/local_state.py
	STRATA=$(BUILD)/strata tests/manual/json_keys.py --write
	STRATA=$(BUILD)/strata tests/manual/guides.py --write README.md
	STRATA=$(BUILD)/strata tests/manual/guides.py --write

# The manual as a searchable site that needs no server or network. A broken link fails.
docs:
	./scripts/deps.sh docs
	PYTHONDONTWRITEBYTECODE=1 mkdocs build --site-dir $(BUILD)/site
	@echo "open $(BUILD)/site/index.html"

install: all
	meson install -C $(BUILD) --no-rebuild
	@[ -n "$$DESTDIR" ] || ldconfig 2>/dev/null || true
	@[ -n "$$DESTDIR" ] || ./scripts/install-etcd.sh $(BUILD)

uninstall:
	./scripts/setup.sh $(BUILD) $(MESON_ARGS)
	ninja -C $(BUILD) remove

clean:
	rm -rf $(BUILD) $(BUILD)-asan $(BUILD)-fuzz $(BUILD)-coverage $(BUILD)-ci-* $(BUILD)-portable $(BUILD)-dist dist
