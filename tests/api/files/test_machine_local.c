/* test_machine_local.c - which paths in the folders of clients stay on one machine. */
#include "api/internal/front_sharing.h"

#include "base/os/file_io.h"
#include "support/lib_world.h"

#include <stdlib.h>

static const char *const signs[] = {
    "openclaw/openclaw.json",
    "openclaw/workspace/AGENTS.md",
    "claw/SOUL.md",
    "hermes/config.yaml",
    "hermes/SOUL.md",
    "hermes/memories/MEMORY.md",
    "claude/settings.json",
    "claude/projects/-p/1.jsonl",
    "plain/config.yaml",
    "strays/openclaw.json",
    "strays/config.yaml",
    "strays/settings.json",
    "strays/projects/p/1.md",
    "strays/sessions/1.md",
    "strays/memories/1.md",
    "strays/agents/1.md",
    "both/openclaw.json",
    "both/agents/main/1.md",
    "both/MEMORY.md",
    "codex/AGENTS.md",
    "codex/config.toml",
    "codex/sessions/2026/12/30/rollout-1.jsonl",
    "gemini/settings.json",
    "gemini/tmp/p/chats/session-1.json",
    "copilot/config.json",
    "copilot/session-state/1/events.jsonl",
    "cursor/cli-config.json",
    "cursor/chats/1/2/store.db",
    "opencode/opencode.db",
    "opencode/log/1.log",
    "bot/AGENTS.md",
    "bot/config.toml",
    "bot/auth.json",
    "bot/history.jsonl",
    "bot/sessions/2026/12/30/notes.md",
};

/* The first word of the reason, or NULL. */
static const char *const cases[][2] = {
    {"openclaw/workspace/MEMORY.md", NULL},
    {"openclaw/workspace-deploy/skills/mail/run.sh", NULL},
    {"openclaw/workspace/DREAMS.md", "dreams"},
    {"openclaw/agents/main/sessions/1.jsonl", "sessions"},
    {"openclaw/cron/jobs.json", "schedules"},
    {"openclaw/openclaw.json.bak", "configuration"},
    {"openclaw/credentials/", "state"},
    {"claw/memory/dreaming/", "dreams"},
    {"claw/memory/dreaming/light/2026-01-05.md", "dreams"},
    {"claw/BOOTSTRAP.md", "state"},
    {"claw/memory/", NULL},
    {"claw/memory/dreaming-big.md", NULL},
    {"claw/cron/report.md", NULL},
    {"hermes/memories/USER.md", NULL},
    {"hermes/skills/mail/scripts/send.py", NULL},
    {"hermes/SOUL.md", NULL},
    {"hermes/profiles/work/", NULL},
    {"hermes/profiles/work/config.yaml", "state"},
    {"hermes/memories/USER.md.lock", "state"},
    {"hermes/config.yaml", "configuration"},
    {"hermes/cron/jobs.json", "schedules"},
    {"hermes/sessions/1.json", "sessions"},
    {"hermes/state.db-wal", "sessions"},
    {"hermes/of-a-later-release.json", "state"},
    {"claude/CLAUDE.md", NULL},
    {"claude/projects/p/", NULL},
    {"claude/projects/p/memory/MEMORY.md", NULL},
    {"claude/projects/p/2.jsonl", "sessions"},
    {"claude/projects/p/2/", "sessions"},
    {"claude/settings.local.json", "configuration"},
    {"claude/scheduled_tasks.json", "schedules"},
    {"plain/config.yaml", NULL},
    {"plain/sessions/1.md", NULL},
    {"plain/DREAMS.md", NULL},
    {"strays/notes.md", NULL},
    {"strays/projects/p/1.md", NULL},
    {"strays/sessions/1.md", NULL},
    {"strays/agents/1.md", NULL},
    {"both/memory/1.md", NULL},
    {"both/agents/main/1.md", "sessions"},
    {"codex/AGENTS.md", NULL},
    {"codex/history.jsonl", "sessions"},
    {"codex/rules/", "configuration"},
    {"codex/new.json", "state"},
    {"gemini/GEMINI.md", NULL},
    {"gemini/tmp/", "sessions"},
    {"copilot/skills/x/run.sh", NULL},
    {"copilot/session-state/", "sessions"},
    {"cursor/rules/a.mdc", NULL},
    {"cursor/projects/", "sessions"},
    {"opencode/storage/", "sessions"},
    {"bot/config.toml", NULL},
    {"bot/sessions/", NULL},
    {"bot/.codex/config.toml", NULL},
    {"bot/opencode/notes.md", NULL},
    {".codex/config.toml", "configuration"},
    {".agents/plugins/", "state"},
    {".agents/skills/", NULL},
    {".config/opencode/plugins/", "configuration"},
    {".local/share/opencode/AGENTS.md", "state"},
};

static void check(const char *root, const char *path, const char *expected)
{
    const char *reason = st_machine_local_reason(root, path);
    bool fits = reason == NULL;
    if (expected != NULL)
        fits = reason != NULL && strncmp(reason, expected, strlen(expected)) == 0;
    if (!fits)
        fail_msg("%s: %s", path, reason != NULL ? reason : "shared");
}

static void test_each_path_from_its_folder_and_from_above(void **state)
{
    (void)state;
    struct st_pathname folders = st_path_in(world_path("folders"), ".");
    const char *top = folders.text;
    assert_int_equal(setenv("HOME", top, 1), 0);
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        struct st_pathname file = st_path_in(top, "%s", signs[i]);
        assert_true(st_directory_make_above(file.text, 0700));
        assert_true(st_file_write(file.text, ST_FILE_OVERWRITE, ST_STR("")));
    }

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *path = cases[i][0], *below = strchr(path, '/') + 1;
        check(top, path, cases[i][1]);
        check(st_path_in(top, "%.*s", (int)(below - 1 - path), path).text, below, cases[i][1]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_each_path_from_its_folder_and_from_above, world_setup,
                                        world_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
