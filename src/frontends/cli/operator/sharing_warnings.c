/* sharing_warnings.c - see sharing_warnings.h. */
#include "frontends/cli/operator/sharing_warnings.h"

#include "actions/output/replica_output.h"
#include "actions/output/tones.h"
#include "api/internal/absent_files.h"
#include "api/internal/ephemeral_clone.h"
#include "api/internal/front_files.h"
#include "api/internal/front_git.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/replica_states.h"
#include "base/os/file_replace.h"
#include "engine/privacy/file_verdict.h"
#include "frontends/cli/agents/client_setup.h"
#include "frontends/cli/agents/projects.h"
#include "frontends/cli/agents/projects_hook.h"
#include "frontends/cli/common/service_check.h"

#include <inttypes.h>

/* A warning has 2048 bytes, and must not end within its command. */
#define COMMAND_SIZE_MAX 1800

bool is_shared_folder(struct cli *c)
{
    return st_exists(st_path_in(strata_state_dir(c->s), ST_SHARE_FILE).text) &&
           !st_clone_is_ephemeral(c->s) && !st_replica_has_left(c->s);
}

/* Takes the text. */
static void add_warning(json_t *warnings, const char *kind, json_t *text)
{
    (void)cli_append(warnings, json_pack("{s:s,s:o}", "kind", kind, "text", text));
}

static void add_service_warning(void *warnings, const char *kind, const char *text)
{
    add_warning(warnings, kind, out_json_line("%s", text));
}

static void add_overfull(void *warnings, const char *path, uint64_t characters, uint64_t limit)
{
    add_warning(warnings, "memory_limit",
                out_json_line(
                    "%s has %" PRIu64
                    " characters, so Hermes refuses to add to it; shorten it to less than %" PRIu64,
                    path, characters, limit));
}

struct left_out_files {
    strata *s;
    char tree[STRATA_PATH_SIZE];
    uint64_t count;
    int64_t newest_ns;
    struct say_words newest;
};

static void note_left_out(void *arg, const struct st_remark *file)
{
    struct left_out_files *files = arg;
    bool is_pending = strcmp(file->detail, st_file_refusal_text(ST_REFUSAL_SECRET)) == 0 ||
                      strcmp(file->detail, st_file_refusal_text(ST_REFUSAL_ARCHIVE)) == 0;
    bool text_travels = strcmp(file->detail, st_file_refusal_text(ST_REFUSAL_OWN_MEMORY)) == 0;
    if (file->kind != ST_REMARK_SKIPPED || is_pending || text_travels ||
        st_remark_is_expected(files->s, file) ||
        !st_path_is_in_whole_directory(files->s, file->path))
        return;

    files->count++;
    int64_t changed_ns =
        st_file_stamp_follow(st_path_in(files->tree, "%s", file->path).text).ctime_ns;
    if (changed_ns < files->newest_ns)
        return;
    files->newest_ns = changed_ns;
    (void)snprintf(files->newest.text, sizeof files->newest.text, "%.400s (%s)",
                   st_path_as_seen(files->s, file->path).text, file->detail);
}

static void add_left_out(struct cli *c, json_t *warnings)
{
    struct left_out_files files = {.s = c->s};
    if (strata_work_tree(c->dir, files.tree))
        (void)st_left_out_each(c->s, true, note_left_out, &files);
    if (files.count > 0)
        add_warning(warnings, "left_out",
                    out_json_line("%s left out%s %s; see `strata track --shared`",
                                  say_count(files.count, "file is", "files are").text,
                                  files.count > 1 ? ", most recently" : ":", files.newest.text));
}

static void add_staying(void *warnings, const char *text)
{
    add_warning(warnings, "stays_local", out_json_line("%s", text));
}

static void add_project_rule(void *warnings, const char *text)
{
    add_warning(warnings, "project_rule", out_json_line("%s", text));
}

static int add_silent(void *warnings, const struct st_replica_state *r)
{
    if (r->is_silent)
        add_warning(warnings, "silent_replica",
                    out_json_line("the service of %s has stopped syncing: run `strata doctor` "
                                  "there, or see `strata pending`",
                                  r->name));
    return STRATA_OK;
}

static void note_leak(void *paths, const char *path)
{
    (void)json_object_set_new(paths, path, json_true());
}

/* A join has put this machine's own settings aside, and erasing on any machine removes them there. */
static void add_replaced(struct cli *c, json_t *warnings)
{
    const char *aside = cli_format(c, "%s/views/aside", strata_state_dir(c->s));
    const char *copy = cli_format(c, "%s-replaced-files", strata_state_dir(c->s));
    if (st_tree_measure(aside, 0).count > 0 && !st_exists(copy))
        add_warning(warnings, "client_files",
                    out_json_line(
                        "sharing has replaced files here, perhaps this machine's settings; to save "
                        "the originals before any machine erases them, run: %s",
                        cli_shell_line(c, (const char *[]){"cp", "-Rv", aside, copy, NULL})));
}

static void add_leaks(struct cli *c, json_t *warnings)
{
    json_auto_t *paths = json_object();
    char tree[STRATA_PATH_SIZE];
    st_home_leaks_each(c->s, note_leak, paths);
    if (json_object_size(paths) == 0 || !strata_work_tree(c->dir, tree))
        return;

    const char *enter = cli_shell_line(c, (const char *[]){"cd", tree, NULL});
    const char *stop = "", *erase = enter;
    void *at = json_object_iter(paths);
    for (; at != NULL; at = json_object_iter_next(paths, at)) {
        const char *path = cli_format(c, "./%s", json_object_iter_key(at));
        const char *word = cli_shell_line(c, (const char *[]){path, NULL});
        if (strlen(erase) + strlen(word) > COMMAND_SIZE_MAX)
            break;
        bool has_stopped = out_ends_with(path, "/synced/"); /* see home_leaks.c */
        if (!has_stopped && !st_path_is_excepted(c->s, json_object_iter_key(at)))
            stop = cli_format(c, "%s %s", stop, word);
        erase = cli_format(c, "%s && strata redact --file %s", erase, word);
    }

    const char *leaked = cli_format(c,
                                    "a client's own files, such as its sessions, settings or "
                                    "downloaded skills, have been shared%s",
                                    at != NULL ? " (these are only the first)" : "");
    if (stop[0] != '\0')
        add_warning(warnings, "client_files",
                    out_json_line("%s; to stop that here, run: %s && strata untrack%s", leaked,
                                  enter, stop));
    add_replaced(c, warnings);
    add_warning(warnings, "client_files",
                out_json_line("%s. Erasing also destroys the settings that a join has replaced, so "
                              "first upgrade each "
                              "machine, and follow `strata status` there. Then, to erase the "
                              "shared history while each machine keeps its files, run: %s",
                              stop[0] != '\0' ? "their history remains" : leaked, erase));
}

static void add_stopped_git(struct cli *c, json_t *warnings)
{
    const char *command = st_git_unfinished_operation(c->s).command;
    if (command != NULL)
        add_warning(warnings, "git_stopped",
                    out_json_line("Git is in the middle of a %s, so backups with Git may fail; "
                                  "`git status` says how to end it",
                                  command));
}

json_t *sharing_warnings(struct cli *c, bool with_left_out)
{
    json_auto_t *warnings = json_array();
    service_check(c, is_shared_folder(c), add_service_warning, warnings);
    const char *clients_trouble = is_shared_folder(c) ? projects_hook_trouble(c) : NULL;
    if (clients_trouble != NULL)
        add_warning(warnings, "clients_setup", out_json_line("%s", clients_trouble));
    const char *outdated = client_setup_outdated(c);
    if (outdated != NULL)
        add_warning(warnings, "old_plugin", out_json_line("%s", outdated));
    (void)st_replicas_overdue_each(c->s, add_silent, warnings);
    if (with_left_out) {
        add_leaks(c, warnings);
        projects_check_rules(c, add_project_rule, warnings);
        if (!st_clone_is_ephemeral(c->s) && !st_replica_has_left(c->s))
            add_left_out(c, warnings);
        st_staying_describe(c->s, add_staying, warnings);
        add_stopped_git(c, warnings);
    }
    st_memory_overfull_each(c->s, add_overfull, warnings);
    return json_array_size(warnings) > 0 ? json_incref(warnings) : NULL;
}

void sharing_warnings_put(const char *before, const json_t *warnings, const json_t *replicas)
{
    bool is_blocked = out_replica_is_blocked(json_array_get(replicas, 0));
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        const json_t *warning = json_array_get(warnings, i);
        if (!is_blocked || !out_json_has(warning, "kind", "service_fails"))
            tone_line(stdout, TONE_BAD, "%s%s", before, out_json_get(warning, "text"));
    }
}
