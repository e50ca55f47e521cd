/*
 * client_offers.c - offers to set up the clients, and to share the files of their agents.
 *
 * Each offer is a command that the operator could type, so it has the same checks and the same output.
 * These commands change the clients' settings, or record what the next sync publishes. So --yes agrees to none of them.
 */
#include "frontends/cli/agents/client_setup.h"

#include "frontends/cli/files/found_files.h"
#include "runner/host/child.h"

bool client_offer_setup(struct cli *c)
{
    const char *state_dir = strata_state_dir(c->s);
    if (st_exists(st_path_in(state_dir, CLIENT_WIRED_FILE).text))
        return true;

    const char *found = "";
    for (size_t i = 0; clients[i] != NULL; i++)
        if (child_check(cli_host(c), clients[i]->parts->program) == 0)
            found = cli_format(c, "%s%s%s", found, found[0] != '\0' ? ", " : "", clients[i]->name);

    char program[ST_PATH_SIZE];
    bool may_ask = !cli_given(c, &opt_yes) && st_is_terminal(stdin) && cli_can_ask();
    if (!may_ask || found[0] == '\0' || !st_program_lasting_path(program))
        return false;

    cli_line("Only a client's hooks tell Strata what an agent has read, and who has saved a file.");
    (void)fflush(stdout);
    if (!cli_confirm_text_in_time(
            cli_format(c, "Set up %s, with `strata init --agents --yes`?", found)))
        return false;

    const char *argv[] = {program,   "init", "--agents", "--yes", "--state-dir",
                          state_dir, "-C",   cli_dir(c), NULL};
    ST_AUTO(child_release) struct child child = {.process = {.argv = argv}};
    return child_run(cli_host(c), &child);
}

struct folder_offers {
    struct cli *c;
    const struct client_place *at;
    bool (*ask)(struct cli *c, const char *question);
    const char *folder; /* relative to the worktree: "workspace/", or "" */
    bool is_tracked;
    bool queue_is_settled; /* the worktree has a queue, or one was offered */
};

static const char *tracked_name(const struct folder_offers *o)
{
    return o->folder[0] != '\0' ? o->folder : "./";
}

static int note_tracked(void *arg, const strata_tracked *file)
{
    struct folder_offers *o = arg;
    o->is_tracked |= strcmp(file->path, tracked_name(o)) == 0;
    return 0;
}

static int note_view(void *arg, const strata_view *view)
{
    struct folder_offers *o = arg;
    o->queue_is_settled |= strcmp(view->name, "queue") == 0;
    return 0;
}

/* A dry run may have no workspace yet. Then nothing is shared. */
static void read_what_is_shared(struct folder_offers *o)
{
    strata_options options = {
        .size = sizeof options, .state_dir = o->at->state_dir, .program = "strata init"};
    strata *s = NULL;
    o->is_tracked = false;
    if (strata_open(o->at->tree, &options, &s, &(strata_error){0}) == STRATA_OK) {
        (void)strata_file_each(s, note_tracked, o);
        (void)strata_view_each(s, note_view, o);
    }
    strata_close(s);
}

/* False: the command is left to the operator. */
static bool run_if_agreed(const struct folder_offers *o, const char *reason, const char *command)
{
    struct cli *c = o->c;
    bool may_ask = !cli_given(c, &opt_yes) && !cli_given(c, &opt_dry_run);
    if (!may_ask || !o->ask(c, cli_format(c, "%s: run `%s`", reason, command)))
        return false;

    const char *script =
        cli_format(c, "export STRATA_DIR=\"$0\" STRATA_STATE_DIR=\"$1\"; %s", command);
    const char *argv[] = {"sh", "-c", script, o->at->tree, o->at->state_dir, NULL};
    const char *answer = client_run(c, argv, o->at->tree);
    if (answer != NULL)
        (void)fputs(answer, stdout);
    return answer != NULL;
}

static void offer(const struct folder_offers *o, const char *reason, const char *command)
{
    if (!run_if_agreed(o, reason, command))
        cli_line("%s: %s", reason, command);
}

/* `init` ends with a list of these files, so this prints no command. */
static void offer_found_files(struct folder_offers *o)
{
    struct cli *c = o->c;
    char *dir = cli_format(c, "%s/%s", o->at->tree, o->folder);
    dir[strlen(dir) - 1] = '\0';

    const char *given_dir = c->dir;
    c->dir = dir;
    const json_t *found = found_files(c);
    c->dir = given_dir;

    bool had_queue = o->queue_is_settled;
    for (size_t i = 0; i < json_array_size(found); i++) {
        const json_t *file = json_array_get(found, i);
        const char *command = out_json_get(file, "command");
        bool is_queue = strstr(command, " --adopt") != NULL;
        if (is_queue && had_queue)
            continue;

        o->queue_is_settled |= is_queue;
        const char *reason =
            cli_format(c, "%s is %s", out_json_get(file, "path"), out_json_get(file, "what"));
        (void)run_if_agreed(o, reason, command);
    }
}

/* A queue that gets its first task later would be tracked as plain text, which orders nothing. */
static void offer_empty_queue(struct folder_offers *o)
{
    struct cli *c = o->c;
    const char *file = cli_format(c, "%stasks/QUEUE.md", o->folder);
    if (!st_exists(cli_format(c, "%s/%s", o->at->tree, file)))
        file = cli_format(c, "%sQUEUE.md", o->folder);

    const char *word = cli_shell_line(c, (const char *[]){file, NULL});
    const char *command = cli_format(c, "strata view add queue --adopt --file %s", word);
    if (!st_exists(cli_format(c, "%s/%s", o->at->tree, file)))
        command = cli_format(c, "touch %s && %s", word, command);

    offer(o, "to let agents queue tasks in a file", command);
    o->queue_is_settled = true;
}

void client_offer_files(struct cli *c, const struct client_place *at,
                        const struct client_home *home,
                        bool (*ask)(struct cli *c, const char *question))
{
    if (c->json || c->quiet)
        return;

    struct folder_offers o = {.c = c, .at = at, .ask = ask};
    const json_t *folders = client_home_folders_in(c, home, at->tree);
    for (size_t i = 0; i < json_array_size(folders); i++) {
        o.folder = json_string_value(json_array_get(folders, i));
        read_what_is_shared(&o);
        if (o.is_tracked)
            continue;

        /* Tracking leaves views alone, so the queue comes first. */
        offer_found_files(&o);
        if (!o.queue_is_settled && json_array_size(folders) == 1)
            offer_empty_queue(&o);

        const char *track[] = {"strata", "track", tracked_name(&o), NULL};
        offer(&o, "to share the notes and state files with all replicas", cli_shell_line(c, track));
    }
}
