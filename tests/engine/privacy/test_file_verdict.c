/* test_file_verdict.c - which files leave the machine, as tables of names and facts. */
#include "engine/privacy/file_verdict.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

#define SHARED      ""
#define CREDENTIALS "may hold credentials"
#define IGNORED     "ignored by Git"
#define ADOPTED     "ignored on another replica"
#define COPY        "named like a copy of a local file"
#define TEMPORARY   "temporary file"

/* The machine on which all rows are judged. */
static const struct {
    const char *path;
    unsigned facts;
} machine[] = {
    {"diary.md", ST_IS_EXCEPTED},
    {"memories/USER.md", ST_IS_EXCEPTED},
    {"notes", ST_IS_EXCEPTED},
    {"2026-01.md", ST_IS_EXCEPTED},
    {"salary.csv", ST_IS_IGNORED | ST_EXISTS_HERE},
    {"ignored.py", ST_IS_IGNORED | ST_EXISTS_HERE},
    {"app.spec", ST_IS_IGNORED},
    {"index.html", ST_IS_IGNORED},
    {"config.json", ST_IS_IGNORED | ST_EXISTS_HERE},
    {"out/out.zip", ST_IS_IGNORED},
    {"lost.md", ST_WAS_IGNORED},
    {"token-count.json", ST_WAS_SHARED},
    {"deleted.md", ST_IS_IGNORED_ELSEWHERE | ST_WAS_SHARED},
    {"keys/known.json", ST_IS_SHARED_ALREADY},
    {"door.md", ST_IS_IGNORED_ELSEWHERE},
    {"known.md", ST_IS_IGNORED_ELSEWHERE | ST_IS_SHARED_ALREADY},
    {"token-usage.json", ST_IS_SHARED_ALREADY},
    {"diary.old.md", ST_IS_SHARED_ALREADY},
    {"auth.json", ST_IS_SHARED_ALREADY},
    {"vectors.bin-journal", ST_IS_SHARED_ALREADY},
    {"vectors", ST_HAS_NUL | ST_IS_SQLITE | ST_EXISTS_HERE},
    {"vectors.idx", ST_HAS_NUL | ST_IS_SQLITE | ST_EXISTS_HERE},
    {"film.mp4", ST_HAS_NUL | ST_IS_TOO_LARGE | ST_EXISTS_HERE},
    {"USER.md", ST_IS_DISTRUSTED_MEMORY | ST_EXISTS_HERE},
    {"TOOLS.md", ST_HAS_NEW_SECRET | ST_EXISTS_HERE},
    {"link.md", ST_IS_SPECIAL | ST_EXISTS_HERE},
    {"secrets.json", ST_EXISTS_HERE},
    {"inner/", ST_IS_REPOSITORY},
    {"greet/", ST_IS_HOOK},
    {"", ST_IS_REPOSITORY | ST_IS_AGENT_WORKSPACE},
    {"claude/", ST_HOME_CLAUDE_CODE << ST_CLIENT_SHIFT | ST_IS_CLIENT_HOME},
};

static unsigned look_up(void *arg, struct st_str path, unsigned wanted)
{
    (void)arg;
    if (st_name_is_one_of(path, "private/*"))
        return ST_IS_EXCEPTED & wanted;
    for (size_t i = 0; i < COUNT(machine); i++)
        if (st_str_equal(path, st_str_of(machine[i].path)))
            return machine[i].facts & wanted;
    return 0;
}

static struct st_file_verdict verdict_on(const char *path, enum st_taken_by taken_by)
{
    return st_file_verdict(&(struct st_file_question){taken_by, path, .look_up = look_up});
}

/* `paths` has a | between them. Returns how many get another reason. */
static int count_wrong(const char *paths, enum st_taken_by taken_by, const char *expected)
{
    int wrong = 0;
    for (struct st_str rest = st_str_of(paths); rest.n > 0;) {
        char path[100] = "";
        struct st_str next = st_take_until(&rest, '|');
        memcpy(path, next.p, next.n);
        const char *reason = verdict_on(path, taken_by).reason;
        if (st_str_equal(st_str_of(reason), st_str_of(expected)))
            continue;
        print_error("%s: \"%s\", not \"%s\"\n", path, reason != NULL ? reason : "",
                    expected != NULL ? expected : "");
        wrong++;
    }
    return wrong;
}

static void test_names(void **state)
{
    (void)state;
    static const struct {
        const char *paths, *with_all, *without;
    } rows[] = {
        {"MEMORY.md|memory/|memory/heartbeat-state.json|requirements.md", SHARED, SHARED},
        {"skills/tide/tide.py|logo.PNG|LICENSE|notes.md.bak", SHARED, ST_SKIP_TYPE},
        {"package.json|PACKAGE.JSON|requirements-dev.txt", SHARED, ST_SKIP_MANIFEST},
        {"Makefile|docker-compose.yml", SHARED, ST_SKIP_CONFIGURATION},
        {"openclaw.json|hooks/x/HOOK.md", ST_SKIP_CONFIGURATION, ST_SKIP_CONFIGURATION},
        {"openclaw.json.bak|hooks/new/handler.ts|greet/run.sh", ST_SKIP_CONFIGURATION,
         ST_SKIP_TYPE},
        {"greet/package.json", ST_SKIP_CONFIGURATION, ST_SKIP_MANIFEST},
        {"greet/notes.md|greet/lib/", SHARED, SHARED},
        {"state.db|state.sqlite-wal|gone.idx-wal|gone-shm", ST_SKIP_DATABASE, ST_SKIP_TYPE},
        {"state.json.tmp|MEMORY.md.tmp.123.456|#MEMORY.md#|a.md~", TEMPORARY, TEMPORARY},
        {"backup.git/hooks/update", "nested repository", ST_SKIP_TYPE},
        {"inner/|inner/a.md", "nested repository", "nested repository"},
        {"Node_Modules/|x/site-packages/a.txt", "dependency folder", "dependency folder"},
        {".bashrc|a/../../run.sh|../a.md|x/.mcp.json|.git/", "dot file", "dot file"},
        {"/run.sh|x//a.md", "invalid path", "invalid path"},
        {"link.md", ST_SKIP_LINK, ST_SKIP_LINK},
        {"DREAMS.md|memory/dreaming/", "dreams of this machine", SHARED},
        {"claude/projects/p/1.jsonl", "sessions of this machine", "sessions of this machine"},
        {"claude/new.json|claude/todos/", "state of this machine", "state of this machine"},
        {"claude/|claude/projects/p/|claude/projects/p/memory/a.md", SHARED, SHARED},
        {"ignored.py|salary.csv", IGNORED, IGNORED},
        {"door.md|deleted.md", ADOPTED, ADOPTED},
        {"lost.md", ST_SKIP_FORMER_RULE, ST_SKIP_FORMER_RULE},

        /* Words for credentials. */
        {"token.json|token.pickle|release.jks|secrets/run.sh|secrets.py|api_key.sh|secrets.md|"
         "token_gmail.json|gmail-token-2.txt|googleCredentialsProd.yaml|API_KEYS_WORK.csv|"
         "oauth2_google.toml|my password list.txt|token2.json|cookies_x.txt|"
         "tokens/gmail.json|x/Keys/openai.txt|secret/x.json|auth/deep/state.json",
         CREDENTIALS, CREDENTIALS},
        {"auth.md|token-notes.md|monkey.txt|authors.csv|tokenizer.json|secretary.csv|"
         "auth/|auth/README.md|design-tokens/a.json|ui/tokens/colors.json",
         SHARED, SHARED},
        {"design-tokens.json|x/designTokens.json|color_tokens.json|design-tokens.dark.yaml", SHARED,
         SHARED},
        {"secrets/design-tokens.json|design-tokens.env|tokens.json", CREDENTIALS, CREDENTIALS},
        {"design-api-token.json|canva-design-oauth-token.json|design-token-secret.json|"
         "design-api-tokens.json|oauth-design-tokens.json|shop-theme-token.json",
         CREDENTIALS, CREDENTIALS},
        {"token_counter.py|auth-flow.png|auth/login.py|password_reset.html", SHARED, ST_SKIP_TYPE},
        {"refresh_token.py", SHARED, CREDENTIALS},

        /* What is shared already. A name that has always been refused is not received. */
        {"token-usage.json|diary.old.md|known.md|token-count.json|keys/known.json", SHARED, SHARED},
        {"auth.json", CREDENTIALS, CREDENTIALS},
        {"vectors.bin-journal", ST_SKIP_DATABASE, ST_SKIP_TYPE},
    };
    int wrong = 0;
    for (size_t i = 0; i < COUNT(rows); i++) {
        wrong += count_wrong(rows[i].paths, ST_TAKEN_BY_WHOLE_DIRECTORY, rows[i].with_all);
        wrong += count_wrong(rows[i].paths, ST_TAKEN_BY_DIRECTORY, rows[i].without);
    }
    wrong += count_wrong("gmail_token.json|x/secrets.md", ST_TAKEN_BY_PATTERN, CREDENTIALS);
    wrong += count_wrong("run.sh|x/state.db", ST_TAKEN_BY_PATTERN, SHARED);
    wrong += count_wrong("token.json|package.json|salary.csv", ST_TAKEN_BY_NAME, SHARED);
    assert_int_equal(wrong, 0);
}

static void test_copies(void **state)
{
    (void)state;
    static const struct {
        const char *paths, *reason;
    } rows[] = {
        {"diary.md.bak|diary.md.bak.20260101T1200Z|diary.md.1|diary.md.orig|diary.md.Xk3p9Z|"
         "diary.md.gz|diary.md-20260101|diary.md_backup|diary.md.bak.txt|diary.bak|diary.1.md|"
         "diary (1).md|diary(2).md|diary 2.md|diary-2.md|diary-new.md|diary copy.md|diary copy "
         "2.md|"
         "diary - Copy (2).md|Copy of diary.md|Copy of Copy of diary (1).md|diary.backup.md|"
         "diary-old.md|diary_BACKUP_123.md|diary-2026-01-01.md|diary (1).md.bak|~$diary.md|"
         "diary.sync-conflict-20260101-120000-ABCDEFG.md|diary (Ann's conflicted copy "
         "2026-01-01).md|"
         "memories/USER.md.bak.1767225600|memories.bak/USER.md|private copy/|private.old/a.md",
         COPY},
        {"salary.csv.bak|salary (1).csv|salary-1.csv|index.html.orig", COPY},
        {"door.md.save|door copy.md|lost.md.bak", COPY},
        {"token.json.bak|token.old.json|token (1).json|prod.env~|prod (1).env", CREDENTIALS},
        {"secrets-old.md|secrets.bak/|Copy of .profile|DREAMS.md.bak", COPY},
        {"private.tar.gz|private.tgz|private.zip|private.7z|private.tar.bz2|private-backup.tgz|"
         "private-2026-01-01.tar.gz|private_2026.zip|2026-01-01-private.zip|backup-private.tar|"
         "diary.md.zip|out.zip|inner.tgz",
         COPY},
        {"#prod.env#|#.env#", TEMPORARY},
        {"vectors-journal|vectors.idx.bak|state.db.1", ST_SKIP_DATABASE},
        {"settings.old.json", ST_SKIP_CONFIGURATION},
        {"film.mp4.bak", "too large"},
        {"USER.md.bak|USER (1).md", "OpenClaw distrusts it"},

        /* These only resemble copies, or their original says nothing about them. */
        {"diary-ideas.md|diary-old-school.md|my-diary.md|diary.txt|notes-old.md|notes.md.bak|"
         "private-2/|private-notes/|2026-01-02.md|app.spec.ts|index-1.html|film-2.mp4|"
         "config.json.example|config.json.sample|config.json.template|config.json.dist|config.json."
         "md|"
         "config-v2.json|private-new/|diary-2026.md|diary-2026-01.md|diary 2026.md|memory.zip|"
         "private-notes.zip|token-old.md|work-journal|link.md.bak|TOOLS.md.bak",
         SHARED},
    };
    int wrong = 0;
    for (size_t i = 0; i < COUNT(rows); i++)
        wrong += count_wrong(rows[i].paths, ST_TAKEN_BY_WHOLE_DIRECTORY, rows[i].reason);
    wrong += count_wrong("v1.2-old.md|a.py.txt", ST_TAKEN_BY_DIRECTORY, SHARED);
    wrong += count_wrong("diary.md.bak", ST_TAKEN_BY_DIRECTORY, COPY);
    assert_int_equal(wrong, 0);
}

static void test_content_of_a_tracked_file(void **state)
{
    (void)state;
    static const struct {
        unsigned facts;
        enum st_sharing sharing;
        enum st_file_refusal refusal;
        const char *reason;
    } rows[] = {
        {0, ST_SHARE, ST_REFUSAL_NONE, NULL},
        {ST_HAS_NUL, ST_SHARE, ST_REFUSAL_NONE, NULL},
        {ST_HAS_NUL | ST_IS_SQLITE, ST_KEEP_LOCAL, ST_REFUSAL_DATABASE, "database"},
        {ST_IS_TOO_LARGE | ST_HAS_NEW_SECRET, ST_KEEP_LOCAL, ST_REFUSAL_SIZE, "too large"},
        {ST_HAS_LONG_LINE, ST_KEEP_LOCAL, ST_REFUSAL_LONG_LINE, "a line is too long"},
        {ST_HAS_NEW_SECRET | ST_IS_OWN_MEMORY, ST_HOLD, ST_REFUSAL_SECRET,
         "on hold for a possible secret"},
        {ST_IS_OWN_MEMORY, ST_KEEP_LOCAL, ST_REFUSAL_OWN_MEMORY,
         "OpenClaw's own memory; shared as a copy in strata-memory/"},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct st_file_question question = {ST_TAKEN_BY_WHOLE_DIRECTORY, .facts = rows[i].facts};
        struct st_file_verdict verdict = st_file_verdict(&question);
        assert_int_equal(verdict.sharing, rows[i].sharing);
        assert_int_equal(verdict.refusal, rows[i].refusal);
        assert_true(st_str_equal(st_str_of(verdict.reason), st_str_of(rows[i].reason)));
    }

    struct st_file_question by_name = {ST_TAKEN_BY_NAME, .facts = ST_HAS_NUL};
    assert_string_equal(st_file_refusal_text(st_file_verdict(&by_name).refusal), "binary file");
}

static void test_only_harmless_names_may_leave(void **state)
{
    (void)state;
    assert_false(verdict_on("tide.py", ST_TAKEN_BY_DIRECTORY).is_private);
    assert_true(verdict_on("ignored.py", ST_TAKEN_BY_DIRECTORY).is_private);
    assert_true(verdict_on("ignored.py.bak", ST_TAKEN_BY_DIRECTORY).is_private);
    assert_true(verdict_on("token_gmail.json", ST_TAKEN_BY_DIRECTORY).is_private);
}

static void test_a_guess_is_told(void **state)
{
    (void)state;
    static const char *const guesses[] = {"diary-2.md",  "diary-new.md", "config.json.j2",
                                          "private.zip", "keys/a.json",  "lost.md"};
    for (size_t i = 0; i < COUNT(guesses); i++)
        assert_true(verdict_on(guesses[i], ST_TAKEN_BY_WHOLE_DIRECTORY).is_guess);
    assert_false(verdict_on("diary.md.bak", ST_TAKEN_BY_WHOLE_DIRECTORY).is_guess);
}

static bool arrives(const char *path, enum st_taken_by taken_by)
{
    struct st_file_question question = {taken_by, path, .look_up = look_up, .is_received = true};
    return st_file_verdict(&question).sharing == ST_SHARE;
}

static void test_what_arrives_without_consent(void **state)
{
    (void)state;
    static const char *const free_names[] = {
        "token_gmail.json", "secrets/plan.md",       "ca.pem",
        "ca.pem.bak",       "memory/vendor/acme.md", "draft.tmp"};
    for (size_t i = 0; i < COUNT(free_names); i++) {
        assert_true(arrives(free_names[i], ST_TAKEN_BY_WHOLE_DIRECTORY));
        assert_false(arrives(free_names[i], ST_TAKEN_BY_DIRECTORY));
    }

    static const char *const declined[] = {".env",
                                           "vendor/.npmrc",
                                           "secrets/mcp.json",
                                           "greet/secret.js",
                                           "claude/hooks/a.sh",
                                           "x.git/hooks/update",
                                           "inner/a.md",
                                           "secrets.json",
                                           "secrets.json.bak",
                                           "diary.md",
                                           "diary.md.bak",
                                           "index.html",
                                           "vectors-wal"};
    for (size_t i = 0; i < COUNT(declined); i++)
        assert_false(arrives(declined[i], ST_TAKEN_BY_WHOLE_DIRECTORY));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_copies),
        cmocka_unit_test(test_a_guess_is_told),
        cmocka_unit_test(test_what_arrives_without_consent),
        cmocka_unit_test(test_content_of_a_tracked_file),
        cmocka_unit_test(test_only_harmless_names_may_leave),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
