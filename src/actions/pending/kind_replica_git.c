/* kind_replica_git.c - the pending items of this replica's Git: missing hooks, a refused backup, and an unfinished
 * rebase or merge. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/front_git.h"
#include "api/internal/replica_states.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

/* Enough for the line of each hook. Bytes. */
#define MISSING_HOOKS_SIZE 2048
/* An item names this many of the files of a refusal, and counts all. */
#define REFUSED_FILES_NAMED 100

static int add_if_hooks_missing(struct case_search *all)
{
    char missing[MISSING_HOOKS_SIZE];
    struct st_pathname path = st_git_common_file(all->s, ST_GIT_MISSING_HOOKS);
    if (st_file_head(path.text, missing, sizeof missing) <= 0 ||
        st_replica_has_own_fact(all->s, ST_REPLICA_WITHOUT_HOOKS))
        return STRATA_OK;

    uint64_t since_ms = (uint64_t)st_file_mtime_ns(path.text) / ST_NS_PER_MS;
    json_t *title =
        json_string("Git does not run all of Strata's hooks here, so a pull can undo an edit");
    return case_add(all, CASE_REPLICA, NULL, "git-hooks", since_ms, title,
                    json_pack("{s:o}", "hooks", out_json_text(missing, strlen(missing))));
}

static int add_if_refused(struct case_search *all)
{
    struct st_pathname file = st_git_common_file(all->s, ST_GIT_REFUSED_COMMIT);
    const char *command = st_exists(file.text) ? "commit" : "push";
    if (!st_exists(file.text))
        file = st_git_common_file(all->s, ST_GIT_REFUSED_PUSH);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_file_stamp stamp;
    struct st_fault ignored;
    if (st_file_get(file.text, ST_FILE_SIZE_MAX, &text, &stamp, &ignored) != ST_OK || text.n == 0)
        return STRATA_OK;

    json_t *files = json_array();
    size_t count = 0;
    for (struct st_str rest = st_buf_str(&text); rest.n > 0; count++) {
        struct st_str path = st_take_until(&rest, '\0'), reason = st_take_until(&rest, '\0');
        if (count < REFUSED_FILES_NAMED)
            files =
                out_json_append(files, json_pack("{s:o,s:o}", "file", out_json_text(path.p, path.n),
                                                 "reason", out_json_text(reason.p, reason.n)));
    }

    const char *first = out_json_get(json_array_get(files, 0), "file");
    json_t *title = out_json_line("a %s was refused for %s%s, so backups with Git may fail",
                                  command, first, count > 1 ? " and more" : "");
    return case_add(all, CASE_REPLICA, NULL, "git-refused", (uint64_t)stamp.mtime_ns / ST_NS_PER_MS,
                    title,
                    json_pack("{s:s,s:I,s:o}", "refused", command, "count", (json_int_t)count,
                              "findings", files));
}

static int add_if_stopped(struct case_search *all)
{
    struct st_git_operation git = st_git_unfinished_operation(all->s);
    if (git.command == NULL || out_now_ms() < git.since_ms + CASE_PATIENCE_MS)
        return STRATA_OK;

    json_t *title = out_json_line(
        "Git has been in a stopped %s for over an hour, so backups with Git may fail", git.command);
    return case_add(all, CASE_REPLICA, NULL, "git-stopped", git.since_ms, title,
                    json_pack("{s:s}", "operation", git.command));
}

int replica_git_cases_find(struct case_search *all)
{
    if (!st_git_carries_shared_files(all->s))
        return STRATA_OK;

    int code = add_if_hooks_missing(all);
    if (code == STRATA_OK)
        code = add_if_refused(all);
    return code == STRATA_OK ? add_if_stopped(all) : code;
}

static void describe_hooks(struct found_case *c)
{
    case_show(c, "missing", out_json_get(c->evidence, "hooks"));
    case_show(c, "risk",
              "If you edit a file and commit or pull before Strata has read it, the edit can be "
              "lost, or a removed line can come back, without a question. Without pre-push and "
              "reference-transaction, commits can publish secrets, and the files that Git does not "
              "ignore.");
    case_show(c, "remedies",
              "If a hook was removed, install the hooks again.\n"
              "If core.hooksPath or your own hook is in the way, first remove that, or upgrade "
              "each Git on this machine to 2.54 or later.\n"
              "Without them, let only one machine commit, and run `strata sync` before and after "
              "its backup.");

    const json_t *replica = json_object_get(c->evidence, "replica");
    char attribute[64];
    (void)snprintf(attribute, sizeof attribute, "%s" ST_REPLICA_WITHOUT_HOOKS,
                   out_json_get(replica, "id"));
    struct case_call install = {{"sync"}, {"--git-records"}, .subject = "", .unguarded = true};
    struct case_call accept = {
        {"fact", "set"}, {ST_REPLICAS_ENTITY, attribute, "yes"}, .subject = "", .unguarded = true};
    case_offer(
        c, (struct case_answer[]){{"install", "Install the hooks again", install, .terminal = true},
                                  {"accept", "Do without them; do not ask again", .call = accept},
                                  {0}});
    case_say_meanwhile(
        c, "The files keep syncing. If nobody commits or pulls here, nothing is at risk.");
}

static void describe_stopped(struct found_case *c)
{
    const char *command = out_json_get(c->evidence, "operation");
    json_auto_t *finish = out_json_line(
        "correct the files that `git status` lists, and run `git add -u && git %s --continue`",
        command);
    json_auto_t *give_up = out_json_line(
        "run `git %s --abort`; `strata pending` then offers the shared text of each file that Git "
        "has set back",
        command);
    c->failed |= finish == NULL || give_up == NULL;
    if (c->failed)
        return;

    case_show(c, "to finish it", json_string_value(finish));
    case_show(c, "to give it up", json_string_value(give_up));
    case_show(c, "advice", "let only one machine commit, and pull with `git pull --no-rebase`");
    case_say_meanwhile(c, "Strata keeps syncing the files that are not on hold.");
}

static void describe_refused(struct found_case *c)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), remedy = st_buf_new();
    const json_t *findings = json_object_get(c->evidence, "findings");
    for (size_t i = 0; i < json_array_size(findings); i++)
        st_buf_printf(&lines, "%s %s\n", out_json_get(json_array_get(findings, i), "file"),
                      out_json_get(json_array_get(findings, i), "reason"));

    bool is_push = strcmp(out_json_get(c->evidence, "refused"), "push") == 0;
    st_buf_printf(&remedy, ST_GIT_REMEDY_FORMAT,
                  is_push ? ST_GIT_PUSH_REMEDY : ST_GIT_COMMIT_REMEDY);
    c->failed |= lines.failed || remedy.failed;
    case_show(c, "files", st_buf_text(&lines));
    case_show(c, "remedy", st_buf_text(&remedy));
    case_say_meanwhile(
        c, is_push ? "The shared files keep syncing. This item ends when a push passes."
                   : "The shared files keep syncing. This item ends when a commit passes.");
}

void replica_git_case_describe(struct found_case *c)
{
    if (json_object_get(c->evidence, "hooks") != NULL)
        describe_hooks(c);
    else if (json_object_get(c->evidence, "refused") != NULL)
        describe_refused(c);
    else
        describe_stopped(c);
}
