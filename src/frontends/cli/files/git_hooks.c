/* git_hooks.c - see git_hooks.h. */
#include "frontends/cli/files/git_hooks.h"

#include "api/internal/front_git.h"
#include "base/os/file_replace.h"
#include "base/os/other_process.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/common/user_file.h"
#include "frontends/cli/files/git_hook_scripts.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PLACES_FILE  ST_GIT_HOOK_PLACES
#define PROGRAM_FILE "strata-hooks-program"
#define SCRIPTS_FILE "strata-hooks-scripts"

#define SETTINGS_PERIOD_MS (60 * 1000)

static const char end_mark[] = "# strata: end\n";
static const char shell_line[] = "#!/bin/sh\n";

struct hook_setup {
    struct cli *c;
    enum git_hooks_mode mode;
    struct st_git *git;
    const char *dir;    /* where Git looks for hooks */
    bool is_own_dir;    /* any other one may be committed, or serve other repositories */
    const char *places; /* the lines of PLACES_FILE, without the stamp */
    bool knows_git, has_config_hooks;
};

/* False: Git has failed. */
static bool setup_begin(struct hook_setup *setup)
{
    struct cli *c = setup->c;
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    if (!st_git_read(setup->git, &paths, "rev-parse", "--path-format=absolute", "--git-common-dir",
                     "--git-path", "hooks"))
        return false;

    char *rest = cli_format(c, "%s\n", paths.p);
    const char *own_dir = cli_format(c, "%s/hooks", strsep(&rest, "\n"));
    setup->dir = strsep(&rest, "\n");
    setup->is_own_dir = strcmp(setup->dir, own_dir) == 0 && !st_is_link(own_dir);
    return true;
}

static const char *script_of(struct cli *c, const struct git_hook *hook)
{
    if (strstr(hook->script, "strata_parent") != NULL)
        return cli_format(c, "%s\n%s", st_shell_reading_parent(), hook->script);
    if (strstr(hook->script, "$strata") == NULL)
        return hook->script;

    const char *script = hook->script;
    if (strstr(script, "$strata_process") != NULL)
        script = cli_format(c, "%s\n%s", st_shell_naming_parent(), script);

    /* A new ignore rule holds its files from the next update on. So the sync of a push precedes its guard. */
    const char *guard = hook->guard != NULL && st_git_needs_guard(c->s) ? hook->guard : "";
    if (hook == &git_hooks[GIT_PRE_PUSH])
        return cli_format(c, "strata=%s\n%s%s", git_program(c), script, guard);
    return cli_format(c, "strata=%s\n%s%s", git_program(c), guard, script);
}

/* --- a hook in a file ------------------------------------------------------------------------- */

static const char *path_of(const struct hook_setup *setup, const struct git_hook *hook)
{
    return cli_format(setup->c, "%s/%s", setup->dir, hook->name);
}

static bool file_mentions(const char *path, const char *sign)
{
    char *text = st_is_file(path) ? st_file_read(path, USER_FILE_SIZE_MAX, NULL) : NULL;
    bool has_sign = text != NULL && strstr(text, sign) != NULL;
    free(text);
    return has_sign;
}

static bool is_in_file(const struct hook_setup *setup, const struct git_hook *hook)
{
    const char *path = path_of(setup, hook);
    if (st_is_executable(path) && file_mentions(path, hook->sign))
        return true;

    /* The hooks of husky run the user's files, which are one directory above. */
    const char *above = cli_format(setup->c, "%s/../%s", setup->dir, hook->name);
    return !setup->is_own_dir && file_mentions(above, hook->sign);
}

/* Whether the first line hands the file to a shell that reads our lines. */
static bool is_shell_script(const char *text)
{
    static const char *const shells[] = {"sh", "bash", "dash", "ksh", "zsh"};
    char line[256], *rest = line, *word;
    size_t n = strcspn(text, "\n");
    if (strncmp(text, "#!", 2) != 0 || text[n] != '\n' || n - 2 >= sizeof line)
        return false;
    (void)snprintf(line, sizeof line, "%.*s", (int)(n - 2), text + 2);
    while ((word = strsep(&rest, " \t")) != NULL) {
        const char *slash = strrchr(word, '/'), *name = slash != NULL ? slash + 1 : word;
        for (size_t i = 0; i < sizeof shells / sizeof shells[0]; i++)
            if (strcmp(name, shells[i]) == 0)
                return true;
        if (name[0] != '\0' && name[0] != '-' && strcmp(name, "env") != 0)
            return false;
    }
    return false;
}

static const char *begin_mark(struct cli *c, const struct git_hook *hook, bool is_new_file)
{
    return cli_format(c, "# strata: begin (%s%s)\n", hook->purpose,
                      is_new_file ? "; new file" : "");
}

/* The text of a hook's file, around our lines. */
struct hook_file {
    const char *before, *script, *after;
    bool is_new; /* Strata has created the file */
};

/* False: the file lacks our lines. */
static bool file_split(struct cli *c, const struct git_hook *hook, const char *path,
                       struct hook_file *out)
{
    char *text = user_file_read(c, path);
    if (text == NULL)
        return false;

    bool is_new = strstr(text, begin_mark(c, hook, false)) == NULL;
    const char *mark = begin_mark(c, hook, is_new);
    char *begin = strstr(text, mark);
    char *end = begin != NULL ? strstr(begin, end_mark) : NULL;
    if (end == NULL)
        return false;

    *out = (struct hook_file){text, begin + strlen(mark), end + strlen(end_mark), is_new};
    *begin = '\0';
    *end = '\0';
    return true;
}

/* Git LFS adds no hook where a file exists. So a file that Strata has created does that work too. */
static const char *script_in_file(struct cli *c, const struct git_hook *hook, bool is_new_file)
{
    if (!is_new_file || !hook->serves_lfs)
        return script_of(c, hook);
    return cli_format(
        c,
        "%s\n"
        "if [ -d \"${0%%/*}/../lfs/objects\" ] && command -v git-lfs >/dev/null; then\n"
        "    git lfs %s \"$@\" || exit\n"
        "fi",
        script_of(c, hook), hook->name);
}

static bool file_write(struct cli *c, const struct git_hook *hook, const char *path,
                       struct hook_file file)
{
    const char *text = cli_format(c, "%s%s%s\n%s%s", file.before, begin_mark(c, hook, file.is_new),
                                  script_in_file(c, hook, file.is_new), end_mark, file.after);
    return user_file_replace(path, text) && (!file.is_new || st_file_set_mode(path, 0755));
}

/* Returns NULL, or why it is not possible. Our lines stand first, because the user's may exit. */
static const char *file_add(const struct hook_setup *setup, const struct git_hook *hook)
{
    struct cli *c = setup->c;
    if (!setup->is_own_dir)
        return "core.hooksPath or a link names a directory that other programs manage";

    const char *path = path_of(setup, hook);
    (void)st_directory_make_above(path, 0777);
    char *text = user_file_read(c, path);
    if (text == NULL)
        return errno == ELOOP ? "it is a symbolic link" : strerror(errno);

    struct hook_file file = {shell_line, "", "", .is_new = true};
    bool has_our_lines = file_split(c, hook, path, &file);
    if (st_exists(path) && !(has_our_lines && file.is_new)) {
        if (!is_shell_script(text))
            return "it is not a shell script";
        if (!st_is_executable(path))
            return "it cannot be executed";
        if (hook->reads_input)
            return "you have a hook of that name";
    }
    if (st_exists(path) && !has_our_lines) {
        file.before = cli_format(c, "%s\n", strsep(&text, "\n"));
        file.after = text;
        file.is_new = false;
    }
    return file_write(c, hook, path, file) ? NULL : strerror(errno);
}

static void file_renew(const struct hook_setup *setup, const struct git_hook *hook)
{
    struct cli *c = setup->c;
    const char *path = path_of(setup, hook);
    struct hook_file file;
    if (setup->is_own_dir && file_split(c, hook, path, &file) &&
        strcmp(file.script, cli_format(c, "%s\n", script_in_file(c, hook, file.is_new))) != 0)
        (void)file_write(c, hook, path, file); /* the old lines still work */
}

/* A file that came with our lines goes too, unless it has got others. */
static bool file_remove(struct cli *c, const struct git_hook *hook, bool *removed)
{
    struct st_pathname path = st_git_common_file(c->s, cli_format(c, "hooks/%s", hook->name));
    struct hook_file file;
    if (!file_split(c, hook, path.text, &file))
        return true;

    *removed = true;
    const char *rest = cli_format(c, "%s%s", file.before, file.after);
    if (file.is_new && strcmp(rest, shell_line) == 0)
        return st_file_remove(path.text);
    return user_file_replace(path.text, rest);
}

/* --- a hook in Git's configuration ------------------------------------------------------------ */

static const char *config_key(struct cli *c, const struct git_hook *hook, const char *suffix)
{
    return cli_format(c, "hook.strata-%s%s", hook->name, suffix);
}

/* `git hook list` came with these hooks. It fails if it finds none, so the call defines one. */
static bool git_has_config_hooks(struct hook_setup *setup)
{
    if (!setup->knows_git)
        setup->has_config_hooks =
            st_git_do(setup->git, "-c", "hook.strata-probe.event=pre-push", "-c",
                      "hook.strata-probe.command=:", "hook", "list", "pre-push");
    setup->knows_git = true;
    return setup->has_config_hooks;
}

static const char *config_get(struct cli *c, const struct git_hook *hook, const char *suffix)
{
    return cli_git_line(c, ST_GIT_ARGS("config", "--local", "--get", config_key(c, hook, suffix)));
}

static bool is_in_config(struct hook_setup *setup, const struct git_hook *hook)
{
    return git_has_config_hooks(setup) && config_get(setup->c, hook, ".event") != NULL;
}

/* Git appends the hook's arguments to the command, so the script is a function. An event without a command would
 * fail Git's commands, so the event comes last. */
static bool config_write(struct cli *c, const struct git_hook *hook)
{
    const char *command = cli_format(c, "hook() {\n%s\n}; hook", script_of(c, hook));
    struct st_git *git = cli_git(c);
    return st_git_do(git, "config", "--local", config_key(c, hook, ".command"), command) &&
           st_git_do(git, "config", "--local", config_key(c, hook, ".event"), hook->name);
}

static bool config_remove(struct cli *c, const struct git_hook *hook, bool *removed)
{
    if (config_get(c, hook, ".command") == NULL)
        return true;

    *removed = true;
    return st_git_do(cli_git(c), "config", "--local", "--remove-section", config_key(c, hook, ""));
}

/* --- the places that have had a hook ---------------------------------------------------------- */

static bool had_hook(const struct hook_setup *setup, const char *place, const struct git_hook *hook)
{
    return strstr(setup->places, cli_format(setup->c, "%s %s\n", place, hook->name)) != NULL;
}

static void note_hook(struct hook_setup *setup, const char *place, const struct git_hook *hook)
{
    if (!had_hook(setup, place, hook))
        setup->places = cli_format(setup->c, "%s%s %s\n", setup->places, place, hook->name);
}

static void read_places(struct hook_setup *setup)
{
    const char *text = user_file_read(setup->c, st_git_common_file(setup->c->s, PLACES_FILE).text);
    const char *stamp_end = text != NULL ? strchr(text, '\n') : NULL;
    if (stamp_end != NULL)
        setup->places = stamp_end + 1;
}

static uint64_t changed_ns(struct st_pathname path)
{
    return (uint64_t)st_file_stamp_follow(path.text).ctime_ns;
}

/* Another Git may not run the hooks of the configuration. Copies of one program have the same size. */
static uint64_t size_of_git(void)
{
    uint64_t size = 0;
    for (struct st_str rest = st_str_of(getenv("PATH")); size == 0 && rest.n > 0;) {
        struct st_str dir = st_take_until(&rest, ':');
        size = st_file_stamp_follow(st_path_in("", "%.*s/git", (int)dir.n, dir.p).text).size;
    }
    return size;
}

/* Only Git knows all files that may set core.hooksPath. A service asks it once a minute. */
static uint64_t hooks_path_checksum(struct cli *c)
{
    static uint64_t checksum, asked_ms;
    uint64_t now_ms = st_clock_ms(ST_CLOCK_BOOT);
    if (asked_ms != 0 && now_ms - asked_ms < SETTINGS_PERIOD_MS)
        return checksum;

    ST_AUTO(st_buf_release) struct st_buf path = st_buf_new();
    (void)st_git_read(cli_git(c), &path, "rev-parse", "--path-format=absolute", "--git-path",
                      "hooks");
    asked_ms = now_ms;
    checksum = st_checksum(path.p, path.n);
    return checksum;
}

/* A service calls this in each round, so it keeps no memory. */
static struct st_pathname stamp_line(struct cli *c)
{
    struct st_pathname hooks = st_git_common_file(c->s, "hooks");
    uint64_t sum =
        changed_ns(st_git_common_file(c->s, "config")) + size_of_git() + hooks_path_checksum(c);
    for (int id = 0; id < GIT_HOOK_COUNT; id++)
        sum += changed_ns(st_path_in(hooks.text, "%s", git_hooks[id].name));

    struct st_pathname line;
    (void)snprintf(line.text, sizeof line.text, "stamp %016" PRIx64, sum);
    return line;
}

/* `track ./ --all` may come after the hooks, which then need their guards. */
static struct st_pathname scripts_line(struct cli *c)
{
    struct st_pathname line;
    (void)snprintf(line.text, sizeof line.text, "%016" PRIx64,
                   git_hooks_checksum() + st_git_needs_guard(c->s));
    return line;
}

static bool has_current_scripts(struct cli *c)
{
    return st_file_has_line(st_git_common_file(c->s, SCRIPTS_FILE).text, scripts_line(c).text);
}

/* The file's time dates the pending item, so it is written only if it changes. Returns whether it does. */
static bool store(struct cli *c, const char *name, const char *text)
{
    struct st_pathname path = st_git_common_file(c->s, name);
    const char *stored = user_file_read(c, path.text);
    if (stored != NULL && strcmp(stored, text) == 0)
        return false;

    if (text[0] == '\0')
        (void)st_file_remove(path.text);
    else
        (void)user_file_replace(path.text, text);
    return true;
}

/* --- all hooks -------------------------------------------------------------------------------- */

/* Returns NULL, or why the hook is missing. */
static const char *install(struct hook_setup *setup, const struct git_hook *hook)
{
    bool renews = setup->mode != GIT_HOOKS_FOLLOW;
    if (is_in_file(setup, hook)) {
        if (renews)
            file_renew(setup, hook);
        if (setup->is_own_dir)
            note_hook(setup, "file", hook);
        return NULL;
    }
    if (is_in_config(setup, hook)) {
        if (renews)
            (void)config_write(setup->c, hook); /* the old command still works */
        note_hook(setup, "config", hook);
        return NULL;
    }

    /* Git LFS tells its users to overwrite the file. They do not mean to remove our lines. */
    bool is_of_lfs =
        hook->serves_lfs &&
        file_mentions(path_of(setup, hook), cli_format(setup->c, "git lfs %s", hook->name));
    bool has_left_file = setup->is_own_dir && had_hook(setup, "file", hook) && !is_of_lfs;
    bool has_left_config = git_has_config_hooks(setup) && had_hook(setup, "config", hook);
    if (has_left_file || has_left_config)
        return "Strata's hook was removed or replaced";

    const char *why = file_add(setup, hook);
    if (why != NULL && !(git_has_config_hooks(setup) && config_write(setup->c, hook)))
        return why;
    note_hook(setup, why == NULL ? "file" : "config", hook);
    return NULL;
}

void git_hooks_install(struct cli *c, enum git_hooks_mode mode)
{
    struct hook_setup setup = {c, mode, cli_git(c), .places = ""};
    if (git_program(c) == NULL || !setup_begin(&setup))
        return;
    if (mode != GIT_HOOKS_RESTORE)
        read_places(&setup);

    const char *missing = "";
    bool lacks_guard = false;
    for (int id = 0; id < GIT_HOOK_COUNT; id++) {
        const char *why = install(&setup, &git_hooks[id]);
        if (why != NULL)
            missing = cli_format(c, "%s%s: %s\n", missing, git_hooks[id].name, why);
        if (why != NULL && id == GIT_REFERENCE_TRANSACTION)
            lacks_guard = st_git_needs_guard(c->s);
        if (why != NULL && id == GIT_PRE_PUSH && mode == GIT_HOOKS_RESTORE)
            cli_warn(c,
                     "%s was not changed: %s. To send records before commits, add to that hook: %s "
                     "sync \"$1\" --before-push </dev/null || :",
                     path_of(&setup, &git_hooks[id]), why, git_program(c));
    }

    char program[ST_PATH_SIZE];
    if (mode != GIT_HOOKS_FOLLOW && st_program_lasting_path(program))
        (void)store(c, PROGRAM_FILE, program);
    if (mode != GIT_HOOKS_FOLLOW)
        (void)store(c, SCRIPTS_FILE, cli_format(c, "%s\n", scripts_line(c).text));

    bool is_news = store(c, ST_GIT_MISSING_HOOKS, missing);
    if (is_news && missing[0] != '\0' && st_git_carries_shared_files(c->s))
        cli_warn(c,
                 "Git does not run all of Strata's hooks here, so a pull can undo an edit%s; see: "
                 "strata pending",
                 lacks_guard ? ", and a commit can publish secrets" : "");
    (void)store(c, PLACES_FILE, cli_format(c, "%s\n%s", stamp_line(c).text, setup.places));
}

bool git_hooks_can_guard(struct cli *c, struct st_git *git)
{
    const struct git_hook *hook = &git_hooks[GIT_REFERENCE_TRANSACTION];
    struct hook_setup setup = {c, .git = git};
    if (!setup_begin(&setup) || is_in_file(&setup, hook))
        return true;

    bool has_free_place = setup.is_own_dir && !st_exists(path_of(&setup, hook));
    return has_free_place || git_has_config_hooks(&setup);
}

void git_hooks_upgrade(struct cli *c)
{
    bool may_write = c->s != NULL && !strata_is_read_only(c->s);
    if (may_write && st_git_carries_shared_files(c->s) && !has_current_scripts(c))
        git_hooks_install(c, GIT_HOOKS_RENEW);
}

void git_hooks_follow(struct cli *c)
{
    struct st_pathname places = st_git_common_file(c->s, PLACES_FILE);
    if (!st_exists(places.text))
        return;

    char program[ST_PATH_SIZE];
    (void)st_file_head(st_git_common_file(c->s, PROGRAM_FILE).text, program, sizeof program);
    if (!st_is_executable(program) || !has_current_scripts(c))
        git_hooks_install(c, GIT_HOOKS_RENEW);
    else if (!st_file_has_line(places.text, stamp_line(c).text))
        git_hooks_install(c, GIT_HOOKS_FOLLOW);
}

bool git_hooks_remove(struct cli *c, bool *removed)
{
    const char *const notes[] = {PLACES_FILE,           PROGRAM_FILE,       ST_GIT_FIRST_WRITE_MARK,
                                 ST_GIT_MISSING_HOOKS,  ST_GIT_INDEX_MARK,  ST_GIT_WRITE_MARK,
                                 ST_GIT_RESTORE_MARK,   ST_GIT_RESET_MARK,  ST_GIT_WRITTEN_INDEX,
                                 "strata-guard",        SCRIPTS_FILE,       GIT_HOOKS_SERVED_FILE,
                                 ST_GIT_REFUSED_COMMIT, ST_GIT_REFUSED_PUSH};
    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++)
        (void)st_file_remove(st_git_common_file(c->s, notes[i]).text);

    bool is_done = true;
    for (int id = 0; id < GIT_HOOK_COUNT; id++) {
        is_done &= file_remove(c, &git_hooks[id], removed);
        is_done &= config_remove(c, &git_hooks[id], removed);
    }
    return is_done;
}

void git_hooks_check(struct cli *c, void (*tell)(void *arg, const char *what), void *arg)
{
    struct hook_setup setup = {c, .git = cli_git(c)};
    if (!setup_begin(&setup))
        return;

    bool lacks_other_hook = false;
    for (int id = 0; id < GIT_HOOK_COUNT; id++) {
        if (is_in_file(&setup, &git_hooks[id]) || is_in_config(&setup, &git_hooks[id]))
            continue;
        if (id != GIT_PRE_PUSH)
            lacks_other_hook = true;
        else
            tell(arg, "`git push` does not send the records first, as its pre-push hook does not "
                      "call strata: `strata sync REMOTE --git-records`");
    }
    if (lacks_other_hook && st_git_carries_shared_files(c->s))
        tell(arg, "a hook is missing by which Strata tells edits from what Git writes: "
                  "`strata sync REMOTE --git-records`");
}
