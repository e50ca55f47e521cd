/*
 * share_preview.c - what `strata share` would send and receive.
 *
 * Only a replica can tell what the records mean. So a temporary one joins the remote's workspace. It sends
 * nothing and writes no file: it names the shared files, and compares those that the folder has too.
 */
#include "frontends/cli/share/share.h"

#include "api/commits/git_tips.h"
#include "api/internal/file_history.h"
#include "api/internal/front_files.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "api/internal/ledger_home.h"
#include "api/internal/public_remote.h"
#include "api/internal/replica_states.h"
#include "base/util/hash_map.h"
#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"
#include "engine/markdown/queue_file.h"
#include "engine/privacy/client_homes.h"
#include "engine/privacy/file_verdict.h"
#include "engine/privacy/ignore_lines.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/files/git_hooks.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

/* A line of the preview names this many paths. --dry-run and --json have all. */
#define PATHS_NAMED 8

/* Room for a dash and a number behind a name that is taken. */
#define NAME_SUFFIX_SIZE_MAX 8

/* The last two are for a folder that is OpenClaw's home. */
static const char *const queue_places[] = {"QUEUE.md", "tasks/QUEUE.md", "workspace/QUEUE.md",
                                           "workspace/tasks/QUEUE.md", NULL};

struct share_survey {
    struct share *sh;
    json_t *theirs;      /* the paths of the shared files that are not compared yet, as keys */
    json_t *tracked;     /* those that this replica tracks already */
    json_t *queues;      /* true: it is a queue here or elsewhere; false: it becomes one */
    strata *replica;     /* the temporary one; NULL: the remote was not read */
    struct st_map homes; /* see st_machine_local_reason_cached() */
};

static void survey_release(struct share_survey *p)
{
    (void)st_map_release(&p->homes);
    json_decref(p->theirs);
    json_decref(p->tracked);
    json_decref(p->queues);
    strata_close(p->replica);
}

static int note_path(void *paths, const strata_tracked *file)
{
    if (!file->pattern)
        (void)json_object_set_new(paths, file->path, json_true());
    return 0;
}

/* --- the temporary replica -------------------------------------------------------------------- */

/* It gets the shared records, so only this user may enter it. */
static bool make_temp(struct share *sh)
{
    const char *dir = getenv("TMPDIR");
    char real[ST_PATH_SIZE];
    uint64_t unique = 0;
    if (!st_real_path(dir != NULL && dir[0] != '\0' ? dir : "/tmp", real))
        return false;

    (void)st_env_posix()->random(NULL, &unique, sizeof unique);
    sh->temp = st_path_in(real, "strata-share-%016" PRIx64, unique);
    return st_directory_make(sh->temp.text, 0700);
}

int share_preview_begin(struct share *sh)
{
    if (!make_temp(sh))
        return cli_error(sh->c, STRATA_IO, "nothing was changed; set TMPDIR",
                         "cannot create a temporary directory: %s", strerror(errno));

    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, sh->temp.text, &fault);
    if (share_has_repository(sh))
        sh->hash = cli_git_line(sh->c, ST_GIT_ARGS("rev-parse", "--show-object-format"));
    if (sh->hash == NULL)
        sh->hash = "sha1"; /* most remotes have it, whatever Git's default is */
    if (!st_git_do(&git, "init", "--quiet", "--template=", "--object-format", sh->hash))
        return cli_error(sh->c, fault.code, "nothing was changed", "%s", fault.message);

    share_remote_copy_login(sh, &git);
    return 0;
}

/* After a failure, the join only takes longer. */
void share_preview_hand_over(struct share *sh)
{
    char fetched[ST_PATH_SIZE];
    struct st_fault ignored;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, sh->temp.text, &ignored);
    const char *const find[] = {"for-each-ref", "--count=1", "--format=%(refname:rstrip=1)",
                                "refs/strata-remote/", NULL};
    if (st_git_line(&git, find, fetched, sizeof fetched) != ST_OK)
        return;

    const char *spec = cli_format(sh->c, "+%s/*:refs/strata-remote/%s/*", fetched, sh->remote.name);
    st_git_init_at(&git, ST_GIT_FOR_RECORDS, sh->root, &ignored);
    (void)st_git_do(&git, ST_GIT_FETCH, "--", sh->temp.text, spec);
}

void share_preview_end(struct share *sh)
{
    if (sh->temp.text[0] != '\0')
        st_tree_remove(sh->temp.text);
    sh->temp.text[0] = '\0';
}

static void note_shared_path(void *paths, const char *path)
{
    (void)json_object_set_new(paths, path, json_true());
}

static int list_theirs(struct share_survey *p, strata *replica)
{
    struct share *sh = p->sh;
    strata_sync_options options = {.size = sizeof options,
                                   .dir = sh->temp.text,
                                   .remote = sh->remote.url,
                                   .take_only = true,
                                   .network_ms = sh->c->wait_ms,
                                   .progress = sync_progress_show,
                                   .arg = &sh->progress};
    strata_sync_result result;
    int code = st_index_keep_to_handle(replica);
    if (code != STRATA_OK)
        return code;

    code = strata_sync(replica, &options, &result);
    if (code == STRATA_DAMAGED && result.refused_count > 0)
        code = STRATA_OK; /* the real sync names that ref */

    const char *public_address = sh->remote.public_address;
    sh->remote.has_public_answer =
        public_address != NULL && st_public_is_allowed(replica, public_address);

    sync_progress_show(&sh->progress, "comparing the files");
    for (const char *const *place = queue_places; code == STRATA_OK && *place != NULL; place++)
        if (st_path_is_shared_view(replica, *place))
            (void)json_object_set_new(p->queues, *place, json_true());
    return code == STRATA_OK ? st_shared_path_each(replica, note_shared_path, p->theirs) : code;
}

static const char *ways_to_join(struct share *sh)
{
    const char *state = strata_state_dir(sh->s);
    const char *const move[] = {"mv", state, cli_format(sh->c, "%s-before-joining", state), NULL};
    return cli_format(sh->c,
                      "nothing was changed. To keep this workspace, share it through an empty "
                      "repository, or join from another folder. "
                      "To join here without its records and keys, so that those can run again, an "
                      "operator runs `%s`, and repeats this",
                      cli_shell_line(sh->c, move));
}

/* An empty replica takes the workspace of its first sync. */
static int check_same_workspace(struct share *sh, const char *theirs)
{
    strata_status ours;
    if (sh->s == NULL || strata_status_get(sh->s, &ours) != STRATA_OK)
        return 0;

    sh->remote.has_other_workspace = strcmp(ours.workspace, theirs) != 0;
    if (sh->remote.has_other_workspace && ours.records > 0)
        return cli_error(sh->c, STRATA_CONFLICT, ways_to_join(sh),
                         "%s has a different Strata workspace (%s; here %s)", sh->remote.address,
                         theirs, ours.workspace);

    uint64_t workspace = 0;
    (void)st_parse_hex64(theirs, &workspace);
    int code = st_ledger_check_join(sh->s, workspace);
    if (code == STRATA_OK)
        return 0;
    return cli_error(sh->c, code, ways_to_join(sh), "%s", strata_last_error(sh->s)->message);
}

/* --- the replica's name ----------------------------------------------------------------------- */

static bool is_host_name(const char *name)
{
    char host[256];
    st_host_name(host, sizeof host);
    host[strcspn(host, ".")] = '\0';
    return strcmp(host, name) == 0;
}

/* OpenClaw's memory travels as a copy under its machine's name. So a machine that takes the name replaces that copy. */
static void warn_of_earlier_memory(struct share *sh, json_t *theirs)
{
    const char *folder =
        cli_format(sh->c, ST_MEMORY_COPIES "%s/", sh->name != NULL ? sh->name : sh->new_name);
    for (void *at = json_object_iter(theirs); at != NULL; at = json_object_iter_next(theirs, at))
        if (strstr(json_object_iter_key(at), folder) != NULL)
            (void)cli_append(sh->warnings,
                             out_json_line("this machine's memory will replace %s, which is that "
                                           "of the earlier one; have your agent take it over first",
                                           json_object_iter_key(at)));
}

/* AGENT@REPLICA must mean one machine. A replica that exists keeps its name. */
static int check_name(struct share *sh, strata *replica)
{
    struct cli *c = sh->c;
    const char *name = sh->new_name;
    if (sh->s != NULL || !st_replica_name_is_in_use(replica, name))
        return 0;

    if (sh->name == NULL) {
        for (unsigned n = 2; sh->name == NULL || st_replica_name_is_in_use(replica, sh->name); n++)
            sh->name =
                cli_format(c, "%.*s-%u", STRATA_AGENT_SIZE_MAX - NAME_SUFFIX_SIZE_MAX, name, n);
        cli_note(c, "another replica has the name %s, so this one will be %s", name, sh->name);
        return 0;
    }

    if (!is_host_name(name))
        return cli_error(
            c, STRATA_CONFLICT,
            "nothing was changed; choose another --name. If that machine is gone, first "
            "run `strata sync --retire NAME` on another one, or `strata init --name NAME` in a "
            "clone",
            "another replica has the name %s", name);

    /* It may be this machine's earlier replica. */
    cli_warn(
        c,
        "another replica has the name %s; if that is still in use, both get the tasks for AGENT@%s",
        name, name);
    return 0;
}

/* --- the remote ------------------------------------------------------------------------------- */

static int read_remote(struct share_survey *p)
{
    struct share *sh = p->sh;
    strata_init_options init = {.size = sizeof init,
                                .name = "share-preview",
                                .join = sh->remote.url,
                                .network_ms = sh->c->wait_ms,
                                .progress = sync_progress_show,
                                .arg = &sh->progress};
    strata_init_result made;
    strata_error error = {0};
    int code = strata_init(sh->temp.text, &init, &made, &error);
    int status = code == STRATA_OK ? check_same_workspace(sh, made.workspace) : 0;
    if (status != 0)
        return status;

    strata *replica = NULL;
    strata_options open = {.size = sizeof open, .state_dir = made.state_dir, .agent = "preview"};
    if (code == STRATA_OK)
        code = strata_open(sh->temp.text, &open, &replica, &error);
    if (code == STRATA_OK) {
        code = list_theirs(p, replica);
        error = *strata_last_error(replica);
    }
    if (code == STRATA_OK)
        status = check_name(sh, replica);
    if (sh->s == NULL)
        warn_of_earlier_memory(sh, p->theirs);
    if (code == STRATA_OK)
        p->replica = replica;
    else
        strata_close(replica);
    if (status != 0)
        return status;

    if (code == STRATA_CONFLICT || code == STRATA_VERSION_NEWER)
        return cli_fail_with(sh->c, code, &error);
    if (code != STRATA_OK)
        cli_warn(sh->c, "cannot tell which files will arrive, or replace yours: %s", error.message);
    return 0;
}

/* --- comparing -------------------------------------------------------------------------------- */

/* The order of a directory depends on the file system, so the lists are kept sorted. */
static size_t place_of(const json_t *files, const char *path)
{
    size_t low = 0, high = json_array_size(files);
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (strcmp(out_json_get(json_array_get(files, middle), "file"), path) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void add_file(struct share_survey *p, const char *list, const char *path, json_t *details)
{
    json_t *entry = out_json_set(details, "file", cli_string(path));
    bool is_rule = out_ends_with(list, "ignores"); /* their order has a meaning */
    if (p->sh->has_clients && !is_rule)
        (void)out_json_set(entry, "path", cli_string(share_path_of(p->sh, path)));

    if (json_object_get(p->sh->files, list) == NULL)
        (void)json_object_set_new(p->sh->files, list, json_array());
    json_t *files = json_object_get(p->sh->files, list);
    size_t place = is_rule ? json_array_size(files) : place_of(files, path);
    out_need_memory(json_array_insert_new(files, place, entry) == 0);
}

static bool may_adopt(const struct share_survey *p, const char *path)
{
    for (const char *const *place = queue_places; *place != NULL; place++)
        if (strcmp(path, *place) == 0)
            return !cli_given(p->sh->c, &opt_no_adopt);
    return false;
}

/* Other machines would not follow an adoption. So a file that is shared as a plain note stays one. */
static bool becomes_queue(const struct share_survey *p, const char *path, bool is_there)
{
    if (!may_adopt(p, path) || is_there)
        return false;
    if (p->sh->s == NULL)
        return true;

    bool has_shared = st_exists(st_path_in(strata_state_dir(p->sh->s), ST_SHARE_FILE).text);
    return !has_shared || !st_path_has_history(p->sh->s, path);
}

static struct st_shared_past past_of(const struct share_survey *p,
                                     const struct st_previewed_file *file)
{
    struct st_shared_past past = {0};
    size_t size = 0;
    if (p->replica == NULL)
        return past;

    char *text = st_file_read(share_path_of(p->sh, file->path), file->size + 1, &size);
    if (text != NULL)
        (void)st_shared_past_get(p->replica, file->path, text, size, &past);
    free(text);
    return past;
}

static bool is_as_committed(struct share *sh, const char *path)
{
    char id[ST_OBJECT_ID_SIZE];
    if (!share_has_repository(sh) ||
        !st_git_resolve(cli_git(sh->c), cli_format(sh->c, "HEAD:%s", path), id))
        return false;

    const char *now = cli_git_line(sh->c, ST_GIT_ARGS("hash-object", "--", path));
    return now != NULL && strcmp(now, id) == 0;
}

/* The list for a file that is not tracked yet, and is not as the others have it. */
static const char *list_of_joining(const struct share_survey *p,
                                   const struct st_previewed_file *file, struct st_shared_past past,
                                   bool is_there)
{
    bool is_memory = p->sh->has_clients && st_path_is_within(file->path, ST_LINKED_MEMORY);
    const char *differs = is_memory ? "combined" : "differs";
    if (!is_there && past.is_deleted)
        return past.had_text ? "deleted" : differs;
    if (!is_there)
        return "leaves";

    bool is_stale = past.had_text || (past.had_all_lines && is_as_committed(p->sh, file->path));
    return is_stale ? "arrives" : differs;
}

/* The folder may be a clone whose secrets another machine has shared. */
static bool has_only_shared_secrets(const struct share_survey *p,
                                    const struct st_previewed_file *file)
{
    bool is_for_secret = strcmp(file->reach.reason, st_file_refusal_text(ST_REFUSAL_SECRET)) == 0;
    if (!is_for_secret || p->replica == NULL)
        return false;
    if (past_of(p, file).has_text) /* which is faster than a search of all records */
        return true;

    size_t size = 0;
    char *text = st_file_read(share_path_of(p->sh, file->path), file->size + 1, &size);
    bool are_shared =
        text != NULL && st_secrets_are_shared(p->replica, (struct st_str){text, size});
    free(text);
    return are_shared;
}

/* An unreadable queue is not adopted. It would join as a plain file, and the shared text would replace it. */
static void check_joining_queue(struct share *sh, const struct st_previewed_file *file)
{
    if (sh->s != NULL && st_path_is_in_whole_directory(sh->s, "./"))
        return;

    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    size_t size = 0;
    char *bytes = st_file_read(share_path_of(sh, file->path), file->size + 1, &size);
    if (bytes == NULL)
        return;

    struct st_queue_file queue = {0};
    struct st_queue_loss loss = {0};
    struct st_str text = st_text_decode((struct st_str){bytes, size}, &form, &store);
    if (form.bad_line == 0 && st_queue_file_read(text, &queue) == ST_OK)
        loss = st_queue_file_loss(&queue);
    st_queue_file_release(&queue);
    free(bytes);

    const char *hint = "nothing was changed; fix that, and run `strata share` again";
    if (form.bad_line != 0)
        (void)cli_refuse(sh->c, STRATA_INVALID, hint, "line %zu of %s %s", form.bad_line,
                         file->path, st_text_problem(&form));
    else if (loss.line != 0)
        (void)cli_refuse(sh->c, STRATA_INVALID, hint, ST_QUEUE_LOSS_FORMAT, loss.line, file->path,
                         loss.why);
}

static void compare_file(void *arg, const struct st_previewed_file *file)
{
    struct share_survey *p = arg;
    bool is_there = json_object_del(p->theirs, file->path) == 0;
    if (p->sh->has_clients && st_path_is_within(file->path, SHARE_PROJECTS))
        return; /* the list of projects says what stays of it */
    if (file->reach.reach != ST_REACH_SHARED && !has_only_shared_secrets(p, file)) {
        (void)json_object_del(p->queues, file->path);
        add_file(p, file->has_secret ? "held" : "stays", file->path,
                 json_pack("{s:s}", "reason", file->reach.reason));
        return;
    }

    bool is_shared_queue = json_object_get(p->queues, file->path) != NULL;
    bool is_queue = is_shared_queue || becomes_queue(p, file->path, is_there);
    if (is_queue && !is_shared_queue)
        (void)json_object_set_new(p->queues, file->path, json_false());
    struct st_shared_past past = past_of(p, file);
    if (is_there && past.has_text)
        return;

    if (is_shared_queue || (is_there && may_adopt(p, file->path)))
        check_joining_queue(p->sh, file);

    /* A queue and a file that is tracked already are merged as usual. */
    bool is_joining = !is_queue && json_object_get(p->tracked, file->path) == NULL;
    add_file(p, is_joining ? list_of_joining(p, file, past, is_there) : "leaves", file->path,
             json_pack("{s:I}", "size", (json_int_t)file->size));
}

/* Whether a folder that stays local, or an exception, covers a path that does not exist here. */
static bool would_stay(struct share_survey *p, const char *path)
{
    bool is_excepted = share_exceptions_cover(p->sh, path);
    if (p->sh->has_clients)
        return is_excepted || st_path_is_within(path, SHARE_PROJECTS) ||
               (st_linked_home_part_of(st_str_of(path)) != ST_HOME_PART_SHARED &&
                !st_path_may_be_import(path));
    return is_excepted || st_machine_local_reason_cached(p->sh->root, path, &p->homes) != NULL;
}

static void add_arrivals(struct share_survey *p)
{
    for (const char *const *place = queue_places; *place != NULL; place++) {
        /* A plain file of the others has no tasks that could fill a queue, so it arrives as it is. */
        if (json_object_get(p->queues, *place) == NULL || would_stay(p, *place))
            continue;

        (void)cli_append(p->sh->queues, json_string(*place));
        if (json_is_true(json_object_get(p->queues, *place)))
            p->sh->shared_queue = *place;
        if (!st_exists(st_path_in(p->sh->root, "%s", *place).text))
            (void)json_object_set_new(p->theirs, *place, json_true());
    }

    for (void *at = json_object_iter(p->theirs); at != NULL;
         at = json_object_iter_next(p->theirs, at))
        if (!would_stay(p, json_object_iter_key(at)))
            add_file(p, "arrives", json_object_iter_key(at), json_object());
}

/* An agent here would start without such a file, perhaps its memory, and so the user must know. */
static void note_left_elsewhere(void *arg, const struct st_remark *remark)
{
    struct share_survey *p = arg;
    bool may_be_own =
        p->sh->s != NULL && st_exists(st_path_in(p->sh->root, "%s", remark->path).text);
    if (may_be_own)
        return;

    add_file(
        p, "elsewhere", remark->path,
        json_pack("{s:s,s:o}", "replica", remark->replica, "reason", cli_string(remark->detail)));
}

static void warn_of_imports(void *arg, const char *text)
{
    const struct share_survey *p = arg;
    cli_warn(p->sh->c, "%s", text);
}

static void note_ignore_rule(void *arg, const char *rule, const char *replica)
{
    struct share_survey *p = arg;
    const char *list = replica != NULL ? "adopted_ignores" : "ignores";
    add_file(p, list, rule, json_pack("{s:s*}", "replica", replica));
}

static void note_ignored_memory(void *arg, const char *target)
{
    const struct share_survey *p = arg;
    share_projects_note_ignored(p->sh, target);
}

static const struct st_followed_link *list_links(struct share *sh)
{
    struct st_followed_link *links =
        st_arena_take(&sh->c->texts, (json_object_size(sh->links) + 1) * sizeof *links);
    out_need_memory(links != NULL);

    size_t count = 0;
    for (void *at = json_object_iter(sh->links); at != NULL;
         at = json_object_iter_next(sh->links, at))
        links[count++] = (struct st_followed_link){json_object_iter_key(at),
                                                   json_string_value(json_object_iter_value(at))};
    return links;
}

static int read_folder(struct share_survey *p)
{
    struct share *sh = p->sh;
    size_t count = json_array_size(sh->exceptions);
    const char **exceptions = st_arena_take(&sh->c->texts, (count + 1) * sizeof *exceptions);
    if (exceptions == NULL)
        return cli_error(sh->c, STRATA_NO_MEMORY, NULL, "out of memory");

    for (size_t i = 0; i < count; i++)
        exceptions[i] = json_string_value(json_array_get(sh->exceptions, i));
    if (sh->has_clients)
        exceptions[count++] = SHARE_PROJECTS;

    struct st_pathname git_dir = st_path_in(sh->temp.text, ".git");
    struct st_preview_request request = {.root = sh->root,
                                         .directory = "./",
                                         .exceptions = exceptions,
                                         .exception_count = count,
                                         .workspace = sh->s,
                                         .remote = p->replica,
                                         .temp = git_dir.text,
                                         .git_dir = share_has_repository(sh) ? NULL : git_dir.text,
                                         .visit = compare_file,
                                         .visit_ignore_rule = note_ignore_rule,
                                         .warn = warn_of_imports,
                                         .arg = p,
                                         .project_rules = &sh->rules,
                                         .visit_ignored_memory = note_ignored_memory,
                                         .links = sh->has_clients ? list_links(sh) : NULL,
                                         .link_count = json_object_size(sh->links)};
    strata_error error;
    int code = st_track_preview(&request, &error);
    return code == STRATA_OK ? sh->c->status : cli_fail_with(sh->c, code, &error);
}

static void compare_projects(struct share_survey *p)
{
    json_t *shared = p->replica != NULL ? p->theirs : p->tracked;
    share_warn_of_memory(p->sh, shared);
    if (p->sh->has_clients)
        share_projects_compare(p->sh, shared);
    share_warn_of_recorded(p->sh, p->tracked);
}

int share_preview_make(struct share *sh, bool asks_remote)
{
    ST_AUTO(survey_release)
    struct share_survey p = {sh, json_object(), json_object(), json_object(), .replica = NULL};
    sh->queues = cli_array(sh->c);
    sh->files = json_pack("{s:[],s:[],s:[],s:[],s:[],s:[]}", "leaves", "arrives", "deleted",
                          "differs", "held", "stays");
    out_need_memory(cli_append(cli_array(sh->c), sh->files) == 0); /* that array owns it */

    if (sh->s != NULL)
        (void)strata_file_each(sh->s, note_path, p.tracked);
    for (const char *const *place = queue_places; sh->s != NULL && *place != NULL; place++)
        if (st_path_is_shared_view(sh->s, *place))
            (void)json_object_set_new(p.queues, *place, json_true());

    int status = asks_remote && sh->remote.has_workspace ? read_remote(&p) : 0;
    if (status == 0)
        status = share_overlap_check_remote(sh, p.theirs);
    if (status == 0)
        compare_projects(&p);
    if (status == 0)
        status = read_folder(&p);
    if (status == 0)
        add_arrivals(&p);
    if (status == 0 && sh->shared_queue != NULL && cli_given(sh->c, &opt_no_adopt))
        status = cli_error(sh->c, STRATA_CONFLICT, "nothing was changed; leave out --no-adopt",
                           "%s is shared as a queue already", sh->shared_queue);
    if (status == 0 && p.replica != NULL)
        (void)st_left_out_each(p.replica, false, note_left_elsewhere, &p);
    return status;
}

/* --- printing --------------------------------------------------------------------------------- */

static const char *shown_name(struct cli *c, const json_t *file)
{
    const char *path = out_json_get(file, "path");
    return path[0] != '\0' ? share_with_tilde(c, path) : out_json_get(file, "file");
}

const char *share_names_of(struct cli *c, const json_t *files)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    size_t count = json_array_size(files);
    size_t named = 0;
    for (size_t i = 0; i < count; i++) {
        const json_t *file = json_array_get(files, i);
        const char *path = out_json_get(file, "path");
        bool is_skill = st_name_is_one_of(st_str_of(path), "*/skills/*") &&
                        !st_name_is_one_of(st_text_trim(st_str_of(path), "/"), "*/skills/*/*");
        if (i < PATHS_NAMED || is_skill || cli_given(c, &opt_dry_run))
            st_buf_printf(&names, "%s%s", named++ > 0 ? ", " : "", shown_name(c, file));
    }
    if (named < count)
        st_buf_printf(&names, ", and %zu more", count - named);

    out_need_memory(!names.failed);
    return cli_format(c, "%s", count > 0 ? names.p : "");
}

/* A project's memory and a client's skill each count as a top-level folder, and another client's home as a top. */
static size_t top_size_of(const struct share *sh, const char *path)
{
    size_t size = sh->has_clients ? st_link_name_within(path).n : 0;
    if (path[size] == '/' && !st_path_is_within(path, ST_LINKED_MEMORY))
        size++;
    if (!sh->has_clients || !st_path_is_within(path + size, "skills/"))
        return size + strcspn(path + size, "/");

    /* Skills may be grouped in folders. */
    size += strlen("skills/");
    for (size_t end = size; path[end] != '\0'; end++)
        if (path[end] == '/' &&
            st_exists(share_path_of(sh, cli_format(sh->c, "%.*s/SKILL.md", (int)end, path))))
            return end;
    return size + strcspn(path + size, "/");
}

/* One line for each file, or for each top-level file and folder. The list is sorted, so a folder's files are adjacent. */
static void put_entries(const struct share *sh, const json_t *files, bool sums_up_folders)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(files); i++) {
        const char *path = out_json_get(json_array_get(files, i), "file");
        const char *next = out_json_get(json_array_get(files, i + 1), "file");
        size_t top_size = top_size_of(sh, path);
        count++;
        if (!sums_up_folders || path[top_size] == '\0')
            cli_line("  %s", share_path_shown(sh, path));
        else if (strncmp(path, next, top_size + 1) == 0 && top_size_of(sh, next) == top_size)
            continue;
        else
            cli_line("  %s/ (%s)",
                     share_path_shown(sh, cli_format(sh->c, "%.*s", (int)top_size, path)),
                     say_count(count, "file", "files").text);
        count = 0;
    }
}

static void put_list(const struct share *sh, const char *list, const char *title)
{
    const json_t *files = json_object_get(sh->files, list);
    if (json_array_size(files) == 0)
        return;

    cli_line("%s (%s):", title, say_count(json_array_size(files), "file", "files").text);
    bool is_short = json_array_size(files) <= PATHS_NAMED;
    if (is_short && !sh->has_clients)
        cli_line("  %s", share_names_of(sh->c, files));
    else
        put_entries(sh, files, !is_short && !cli_given(sh->c, &opt_dry_run));
}

static void put_names(const struct share *sh, const json_t *files, const char *title)
{
    if (json_array_size(files) == 0)
        return;

    cli_line("%s:", title);
    cli_line("  %s", share_names_of(sh->c, files));
}

static void put_by_reason(const struct share *sh, const char *list, const char *title)
{
    json_auto_t *by_reason = json_object();
    size_t i;
    json_t *file;
    json_array_foreach(json_object_get(sh->files, list), i, file)
    {
        const char *reason = out_json_get(file, "reason");
        if (json_object_get(by_reason, reason) == NULL)
            (void)json_object_set_new(by_reason, reason, json_array());
        (void)json_array_append(json_object_get(by_reason, reason), file);
    }

    if (json_object_size(by_reason) > 0)
        cli_line("%s:", title);
    for (void *at = json_object_iter(by_reason); at != NULL;
         at = json_object_iter_next(by_reason, at))
        cli_line("  %s: %s", json_object_iter_key(at),
                 share_names_of(sh->c, json_object_iter_value(at)));
}

/* The temporary replica has no commits, so it cannot tell what the join will import. */
static void put_import_warning(struct share *sh)
{
    bool has_other_texts = json_array_size(json_object_get(sh->files, "arrives")) > 0 ||
                           json_array_size(json_object_get(sh->files, "differs")) > 0;
    char id[ST_OBJECT_ID_SIZE];
    if (!has_other_texts || !share_has_repository(sh) ||
        !st_git_resolve(cli_git(sh->c), "HEAD", id))
        return;

    cli_line("If a commit made without Strata has changed or deleted one of these files,");
    cli_line("  and no machine has pulled it yet, all machines may get that change instead.");
}

/* A negation in a .gitignore outranks info/exclude. Returns the paths that one matches, as keys. */
static json_t *find_negated(struct share *sh, struct st_git *git, const json_t *files)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new(), answers = st_buf_new();
    for (size_t i = 0; i < json_array_size(files); i++) {
        const char *path = out_json_get(json_array_get(files, i), "file");
        st_buf_add_text(&paths, "./");
        st_buf_add_item(&paths, st_text_trim(st_str_of(path), "/"));
    }

    struct st_pathname git_dir = st_path_in(sh->temp.text, ".git");
    struct st_git_call call = {ST_GIT_ARGS("--git-dir", git_dir.text, "--work-tree=.",
                                           "check-ignore", "--no-index", "-vz", "--stdin"),
                               .dir = sh->root, .input = st_buf_str(&paths), .out = &answers};
    json_t *negated = json_object();
    if (paths.n == 0 || st_git_run(git, &call) != ST_OK)
        return negated;

    for (struct st_str rest = st_buf_str(&answers); rest.n > 0;) {
        struct st_str source = st_take_until(&rest, '\0');
        (void)st_take_until(&rest, '\0'); /* the line's number */
        struct st_str pattern = st_take_until(&rest, '\0');
        struct st_str path = st_take_until(&rest, '\0');
        bool is_negation = st_text_starts(pattern, "!") && st_name_is_one_of(source, "*.gitignore");
        if (is_negation && st_take_text(&path, "./"))
            (void)json_object_setn_new(negated, path.p, path.n, json_true());
    }
    return negated;
}

static void put_ignored(struct share *sh, struct st_git *git, const json_t *files)
{
    json_auto_t *negated = find_negated(sh, git, files), *ignored = json_array();
    for (size_t i = 0; i < json_array_size(files); i++) {
        json_t *file = json_array_get(files, i);
        struct st_str path = st_text_trim(st_str_of(out_json_get(file, "file")), "/");
        if (json_object_getn(negated, path.p, path.n) == NULL)
            (void)json_array_append(ignored, file);
    }
    put_names(sh, ignored, "Git will ignore these, so backups with Git will lack them");

    if (json_object_size(negated) > 0)
        cli_line("A line with ! in .gitignore makes Git add these. To prevent that, append these "
                 "lines to it:");
    for (void *at = json_object_iter(negated); at != NULL;
         at = json_object_iter_next(negated, at)) {
        ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
        st_ignore_pattern_add(st_str_of(json_object_iter_key(at)), &line);
        cli_line("  %s", st_buf_text(&line));
    }
}

/* Before the folder has a repository, the temporary one has the same settings. */
static void put_backups(struct share *sh)
{
    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_AS_PERSON, share_has_repository(sh) ? sh->root : sh->temp.text,
                   &ignored);
    ST_AUTO(st_git_tips_release)
    struct st_git_tips tips = {&git, .revisions = {"HEAD", "--remotes"}};
    json_auto_t *lacking = json_array(), *committed = json_array();
    const json_t *stays = json_object_get(sh->files, "stays");
    bool has_others = false;
    for (size_t i = 0; i < json_array_size(stays); i++) {
        json_t *file = json_array_get(stays, i);
        const char *path = out_json_get(file, "file");
        const char *reason = out_json_get(file, "reason");
        if (st_path_is_kept_from_git(path, reason))
            (void)json_array_append(st_git_tips_have_path(&tips, path) ? committed : lacking, file);
        else
            has_others |= strcmp(reason, ST_SKIP_IGNORED) != 0;
    }

    const json_t *held = json_object_get(sh->files, "held");
    for (size_t i = 0; i < json_array_size(held); i++) {
        json_t *file = json_array_get(held, i);
        if (strcmp(out_json_get(file, "reason"), st_file_refusal_text(ST_REFUSAL_SECRET)) != 0 &&
            !st_git_tips_have_path(&tips, out_json_get(file, "file")))
            (void)json_array_append(lacking, file);
    }

    if (!sh->has_clients)
        put_ignored(sh, &git, lacking);
    put_names(
        sh, committed,
        "Git has committed these; if a remote branch has them, commits publish their changes");
    if (has_others && !sh->has_clients)
        cli_line("Your own commits can still publish other files that stay, unless .gitignore "
                 "lists them.");
    if (!git_hooks_can_guard(sh->c, &git)) {
        cli_line("Git cannot run Strata's hooks here, so only the files that it ignores stay out "
                 "of commits.");
        cli_line("  A commit can publish a secret in any other file.");
        cli_line("  A pull overwrites an ignored file if someone else has committed its path.");
    }
}

void share_preview_put(struct share *sh)
{
    if (sh->has_clients)
        share_projects_put(sh);
    put_list(sh, "leaves", "Leaves this machine");
    put_list(sh, "arrives", "Arrives");
    put_list(sh, "combined", "Is combined: both texts are kept, and yours leaves this machine");
    put_list(sh, "deleted", "Was deleted elsewhere, and is deleted here too");
    put_list(sh, "differs",
             "Differs: the shared text wins, and yours leaves this machine as a pending item");
    put_import_warning(sh);
    put_list(sh, "held", "Is on hold for a secret, as a copy of a private file, or as an archive");
    put_by_reason(sh, "stays", "Stays on this machine");
    put_backups(sh);
    put_by_reason(sh, "elsewhere", "Stays on another machine, and does not arrive");
    put_names(sh, json_object_get(sh->files, "ignores"),
              "Rules of .gitignore, which the other machines get and adopt");
    put_names(sh, json_object_get(sh->files, "adopted_ignores"),
              "Rules of .gitignore on other machines, which count here too");
}
