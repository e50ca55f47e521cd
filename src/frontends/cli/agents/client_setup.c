/* client_setup.c - sets up the agents' clients, and undoes that. */
#include "frontends/cli/agents/client_setup.h"

#include "frontends/cli/common/user_file.h"
#include "runner/host/child.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

const struct cli_option opt_wake = {
    "--wake", 0, NULL, "with --agents: wake idle agents when a task or a message waits", 0};
const struct cli_option opt_no_wake = {"--no-wake", 0, NULL, "with --agents: no longer wake them",
                                       0};

/* --- what was changed outside ----------------------------------------------------------------- */

static struct st_pathname changes_path(const char *state_dir)
{
    return st_path_in(state_dir, CLIENT_WIRED_FILE);
}

bool client_is_wired(const char *state_dir, const char *line)
{
    return st_file_has_line(changes_path(state_dir).text, line);
}

static int note_change(struct cli *c, const char *state_dir, const char *what)
{
    struct st_pathname path = changes_path(state_dir);
    bool good =
        client_is_wired(state_dir, what) || st_file_print(path.text, ST_FILE_APPEND, "%s\n", what);
    return good ? 0 : cli_cannot_write(c, path.text);
}

static int forget_change(struct cli *c, const char *state_dir, const char *what)
{
    struct st_pathname file = changes_path(state_dir);
    const char *path = file.text, *kept = "";
    char *rest = user_file_read(c, path);
    if (rest == NULL)
        return cli_cannot_write(c, path);
    for (char *line; (line = strsep(&rest, "\n")) != NULL;)
        if (line[0] != '\0' && strcmp(line, what) != 0)
            kept = cli_format(c, "%s%s\n", kept, line);
    if (kept[0] == '\0')
        (void)st_file_remove(path);
    return kept[0] == '\0' || user_file_replace(path, kept) ? 0 : cli_cannot_write(c, path);
}

static void add_text(json_t *list, const char *text)
{
    (void)cli_append(list, cli_string(text));
}

static const char *line_of(const struct client_place *at, const struct client_part *part)
{
    return client_format(at, part->local ? "client %s %s %s" : "client %s", part->name, at->market,
                         at->tree);
}

static const char *home_line(const struct client_place *at, const struct client_home *home)
{
    return client_format(at, "%s%s", home->line, at->tree);
}

/* The reverse of line_of(). Sets the market and tree of *at. NULL: the line is about something else. */
static const struct client_part *part_of(const char *line, struct client_place *at)
{
    char *rest = client_format(at, "%s", line);
    const char *kind = strsep(&rest, " "), *name = strsep(&rest, " ");
    at->market = strsep(&rest, " ");
    at->tree = rest;
    if (name == NULL || strcmp(kind, "client") != 0)
        return NULL;

    for (size_t i = 0; client_part_at(i) != NULL; i++) {
        const struct client_part *part = client_part_at(i);
        if (strcmp(part->name, name) == 0 && part->local == (rest != NULL))
            return part;
    }
    return NULL;
}

static void report_init(struct cli *c, struct client_report *report)
{
    report->calls = (struct client_lists){cli_array(c), cli_array(c), cli_array(c), cli_array(c)};
    report->settings =
        (struct client_lists){cli_array(c), cli_array(c), cli_array(c), cli_array(c)};
    report->checks = cli_array(c);
}

static struct client_lists *lists_of(struct client_report *report, const struct client_part *part)
{
    return part != NULL && part->purpose != NULL ? &report->settings : &report->calls;
}

/* --- one part, both ways ---------------------------------------------------------------------- */

static bool ask(struct cli *c, const char *question)
{
    if (c->json || c->quiet || !st_is_terminal(stdin))
        return false;
    (void)fprintf(stderr, "%s?", question);
    return cli_confirm();
}

static void leave_to_do(struct cli *c, const char *command, struct client_lists *lists)
{
    add_text(lists->left, command);
    if (!c->json && !c->quiet)
        (void)printf("%s: %s\n", cli_given(c, &opt_dry_run) ? "would ask to run" : "left to do",
                     command);
}

/* Adds or removes a part, if a person agrees. False: something is left to do. */
static bool change(struct cli *c, const struct client_place *at, const struct client_part *part,
                   bool add, struct client_lists *lists)
{
    const char *const *words = add ? part->add : part->remove;
    const char *question = "", *texts[CLIENT_COMMANDS_MAX];
    struct client_command commands[CLIENT_COMMANDS_MAX];
    size_t count = 0, done = 0;
    if (part->purpose != NULL)
        question = cli_format(c, "%s%s (%s)", add ? "" : "no longer ", part->purpose,
                              client_expand(at, part->files[0].path));
    for (; count < CLIENT_COMMANDS_MAX && words[count] != NULL; count++) {
        commands[count] = client_command(at, words[count]);
        texts[count] = cli_shell_line(c, commands[count].argv);
        question = cli_format(c, "%s%srun `%s`", question, question[0] != '\0' ? ", and " : "",
                              texts[count]);
    }
    bool good = !cli_given(c, &opt_dry_run) && (cli_given(c, &opt_yes) || ask(c, question)) &&
                (!add || client_files_change(c, at, part, true));
    while (good && done < count && client_run(c, commands[done].argv, at->tree) != NULL)
        done++;
    if (good && done == count && (add || client_files_change(c, at, part, false)))
        return true;
    if (part->purpose != NULL)
        leave_to_do(
            c, cli_format(c, "strata %s --yes # %s", add ? "init --agents" : "uninit", question),
            lists);
    for (; part->purpose == NULL && done < count; done++)
        leave_to_do(c, texts[done], lists);
    return false;
}

/* --- setting up ------------------------------------------------------------------------------- */

/* The person has agreed to the part before. So its entries are replaced without a question. */
static void renew_part(struct cli *c, const struct client_place *at, const struct client_part *part)
{
    const char *unguarded = client_files_unguarded(at, part);
    if (cli_given(c, &opt_dry_run)) {
        if (unguarded != NULL)
            cli_note(c, "would update Strata's hooks in %s", unguarded);
        return;
    }

    client_files_renew(c, at, part);
    /* A client may trust a hook by its text. A part without files has only its last step to renew. */
    bool is_renewed = unguarded != NULL || part->files[0].path == NULL;
    if (is_renewed && part->finish != NULL)
        part->finish(at, part);
}

static int add_part(struct cli *c, const struct client_place *at, const strata_init_result *made,
                    const struct client_part *part, struct client_lists *lists)
{
    const char *line = line_of(at, part);
    bool shared = !part->local && !cli_given(c, &opt_dry_run);
    if (client_is_wired(at->state_dir, line)) {
        renew_part(c, at, part);
        add_text(lists->changes, line);
        return 0;
    }
    /* A further part is of no use if the client's first one has failed. */
    bool further = strchr(part->name, '-') != NULL;
    if (further && cli_given(c, &opt_yes) && !cli_given(c, &opt_dry_run) &&
        !client_is_wired(at->state_dir, line_of(at, part - 1)))
        return 0;
    if (child_check(cli_host(c), part->program) != 0) {
        if (!further)
            add_text(lists->missing, part->name);
        return 0;
    }
    if (shared && !client_shared_add(c, part->name, made))
        cli_warn(c, "cannot record that this workspace needs %s's entry: %s", part->name,
                 strerror(errno));
    if (!change(c, at, part, true, lists)) {
        if (shared)
            client_shared_remove(c, part->name, at->state_dir);
        return 0;
    }
    if (part->finish != NULL)
        part->finish(at, part);
    add_text(lists->changes, line);
    return note_change(c, at->state_dir, line);
}

/* Waking spends the person's tokens, so --yes does not cover it. */
static int add_waking(struct cli *c, const struct client_place *at, struct client_report *report)
{
    bool offer = CLIENT_COUNT(report, changes) > 0 && !cli_given(c, &opt_yes);
    if (cli_given(c, &opt_no_wake))
        return forget_change(c, at->state_dir, CLIENT_WAKE_LINE);
    if (!client_is_wired(at->state_dir, CLIENT_WAKE_LINE) && !cli_given(c, &opt_wake) &&
        !(offer &&
          ask(c, "let Strata wake idle agents for tasks and messages (they then spend tokens)")))
        return 0;
    add_text(report->calls.changes, CLIENT_WAKE_LINE);
    return note_change(c, at->state_dir, CLIENT_WAKE_LINE);
}

/* A heartbeat may have other work than Strata's, so --yes does not cover this either. */
static int add_skipping(struct cli *c, const struct client_place *at,
                        const struct client_home *home, bool offer, struct client_report *report)
{
    if (cli_given(c, &opt_no_wake))
        return forget_change(c, at->state_dir, CLIENT_SKIP_LINE);

    bool agreed =
        client_is_wired(at->state_dir, CLIENT_SKIP_LINE) || cli_given(c, &opt_skip_heartbeats);
    if (!agreed && offer)
        agreed = ask(c, home->skip_question);
    if (!agreed)
        return 0;

    add_text(report->settings.changes, CLIENT_SKIP_LINE);
    return note_change(c, at->state_dir, CLIENT_SKIP_LINE);
}

static bool has_chosen_turns(const char *state_dir)
{
    return client_is_wired(state_dir, CLIENT_TURNS_LINE) ||
           client_is_wired(state_dir, CLIENT_NO_TURNS_LINE);
}

/* A Gateway takes turns, unless this call or an earlier one has exempted it. */
static int add_turns(struct cli *c, const struct client_place *at, bool is_new,
                     struct client_report *report)
{
    bool is_given = cli_given(c, &opt_take_turns) || cli_given(c, &opt_no_take_turns);
    bool was_exempt = client_is_wired(at->state_dir, CLIENT_NO_TURNS_LINE);
    bool is_exempt = is_given ? cli_given(c, &opt_no_take_turns) : was_exempt;
    const char *line = is_exempt ? CLIENT_NO_TURNS_LINE : CLIENT_TURNS_LINE;

    bool changes_default = !is_new && !is_given && !has_chosen_turns(at->state_dir);
    int status = changes_default ? note_change(c, at->state_dir, CLIENT_REPORT_SKIPS_LINE) : 0;
    if (status == 0)
        status =
            forget_change(c, at->state_dir, is_exempt ? CLIENT_TURNS_LINE : CLIENT_NO_TURNS_LINE);
    if (status != 0)
        return status;

    /* A standby has no turn until it takes over, so the others must learn of it now. */
    client_home_announce_turns(at, !is_exempt);
    add_text(report->settings.changes, line);
    return note_change(c, at->state_dir, line);
}

static bool has_outdated_files(struct cli *c, const struct client_place *at,
                               const struct client *client)
{
    for (const struct client_part *part = client->parts; part->name != NULL; part++)
        if (client_is_wired(at->state_dir, line_of(at, part)) &&
            client_files_are_outdated(c, at, part))
            return true;
    return false;
}

/* Returns the client, or NULL. */
static const struct client *find_outdated_gateway(struct cli *c, const struct client_place *at)
{
    for (size_t i = 0; clients[i] != NULL; i++) {
        const struct client_home *home = clients[i]->home;
        bool is_connected = home != NULL && client_is_wired(at->state_dir, home_line(at, home));
        if (is_connected &&
            (!has_chosen_turns(at->state_dir) || has_outdated_files(c, at, clients[i])))
            return clients[i];
    }
    return NULL;
}

const char *client_setup_outdated(struct cli *c)
{
    char tree[STRATA_PATH_SIZE];
    const struct client_place at = {&c->texts, strata_state_dir(c->s), "", tree};
    const struct client *client =
        strata_work_tree(cli_dir(c), tree) ? find_outdated_gateway(c, &at) : NULL;
    if (client == NULL)
        return NULL;

    return cli_format(
        c,
        "Strata's plugin for %s is outdated%s; renew it with `strata init --agents`, and restart "
        "the Gateway",
        client->name,
        has_chosen_turns(at.state_dir) ? "" : ", so a job that several Gateways have runs on each");
}

static void warn_of(void *c, const char *what)
{
    cli_warn(c, "%s", what);
}

static int add_home(struct cli *c, const struct client_place *at, const struct client_home *home,
                    struct client_report *report)
{
    const char *line = home_line(at, home);
    const char *question = home->question;
    if (!client_home_has(c, home, at->tree)) {
        const struct cli_option *const of_home[] = {&opt_skip_heartbeats, &opt_take_turns,
                                                    &opt_no_take_turns};
        for (size_t i = 0; i < sizeof of_home / sizeof *of_home; i++)
            if (cli_given(c, of_home[i]))
                cli_warn(c, "%s works only in %s", of_home[i]->name,
                         client_expand(at, home->directory));
        return 0;
    }

    client_home_each_warning(c, warn_of, c);
    bool is_new = !client_is_wired(at->state_dir, line);
    bool can_begin =
        !cli_given(c, &opt_dry_run) && client_is_wired(at->state_dir, home->needed_line);
    bool agreed = can_begin && (!is_new || cli_given(c, &opt_yes) || ask(c, question));
    if (!agreed || !client_home_change(c, at, home, true)) {
        leave_to_do(c, cli_format(c, "strata init --agents --yes # %s", question),
                    &report->settings);
        return 0;
    }

    add_text(report->settings.changes, line);
    int status = note_change(c, at->state_dir, line);
    /* After --yes, as from `share`, the questions about waking and skipping are still open. */
    bool offer =
        (is_new || !client_is_wired(at->state_dir, CLIENT_WAKE_LINE)) && !cli_given(c, &opt_yes);
    if (status == 0 && is_new)
        cli_note(c, "%s", home->last_step);
    if (status == 0)
        status = add_turns(c, at, is_new, report);
    return status == 0 ? add_skipping(c, at, home, offer, report) : status;
}

static int add_agents_md(struct cli *c, const char *state_dir, struct client_report *report)
{
    char dir[ST_PATH_SIZE];
    bool added = false;
    if (!st_real_path(cli_dir(c), dir))
        return cli_error(c, STRATA_IO, NULL, "%s: %s", cli_dir(c), strerror(errno));
    const char *path = cli_format(c, "%s/AGENTS.md", dir), *line = cli_format(c, "file %s", path);
    int status = agents_md_add(c, path, &added);
    /* A block that this copy did not add may be committed, so uninit must not remove it. */
    if (status != 0 || (!added && !client_is_wired(state_dir, line)))
        return status;
    add_text(report->calls.changes, line);
    return note_change(c, state_dir, line);
}

/* What a person has to do about hooks of an earlier release, or NULL. */
static const char *old_hooks_advice(const struct client_place *at, const struct client_part *part)
{
    const char *path = client_files_unguarded(at, part);
    if (part->plugin_hooks != NULL && client_hooks_are_bare(client_expand(at, part->plugin_hooks)))
        path = client_expand(at, part->plugin_hooks);
    if (path == NULL)
        return NULL;

    return client_format(
        at,
        "%s has old hooks, which can block the client or make it loop if `strata` is "
        "missing; `strata init --agents` replaces them",
        path);
}

static const char *lack_of(struct cli *c, const struct client_place *at,
                           const struct client_part *part)
{
    const char *advice = old_hooks_advice(at, part);
    if (advice != NULL)
        return advice;
    if (child_check(cli_host(c), part->program) != 0)
        return "the client is not in PATH";
    if (child_check(cli_host(c), "strata") != 0)
        return "`strata` is not in PATH";
    return client_check(c, at, part);
}

void client_setup_check(struct cli *c, const char *state_dir,
                        void (*visit)(void *arg, const char *part, const char *lack), void *arg)
{
    char tree[STRATA_PATH_SIZE] = "";
    (void)strata_work_tree(cli_dir(c), tree);
    char *rest = user_file_read(c, changes_path(state_dir).text);
    for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
        struct client_place at = {.texts = &c->texts, .state_dir = state_dir};
        const struct client_part *part = part_of(line, &at);
        if (part == NULL || (part->probe == NULL && part->check == NULL) ||
            (part->local && strcmp(at.tree, tree) != 0))
            continue;
        at.tree = tree;
        visit(arg, part->name, lack_of(c, &at, part));
    }

    /* Hooks that were written for another workspace run here too. */
    const struct client_place here = {
        .texts = &c->texts, .state_dir = state_dir, .market = "", .tree = tree};
    for (size_t i = 0; client_part_at(i) != NULL; i++) {
        const struct client_part *part = client_part_at(i);
        if (part->local || client_is_wired(state_dir, line_of(&here, part)))
            continue;

        const char *advice = old_hooks_advice(&here, part);
        if (advice != NULL && child_check(cli_host(c), part->program) == 0)
            visit(arg, part->name, advice);
    }
}

static void add_check(void *checks, const char *part, const char *lack)
{
    (void)cli_append(checks, json_pack("{s:s,s:b,s:s}", "client", part, "live", lack == NULL,
                                       "advice", lack != NULL ? lack : ""));
}

static void put_setup(struct cli *c, const char *state_dir, const struct client_report *report)
{
    const char *part, *advice;
    json_t *names = cli_array(c);
    (void)json_array_extend(names, report->calls.missing);
    (void)json_array_extend(names, report->settings.missing);
    size_t missing = json_array_size(names);
    for (size_t i = 0; json_unpack(json_array_get(report->checks, i), "{s:s,s:s}", "client", &part,
                                   "advice", &advice) == 0;
         i++)
        cli_line("%s: %s%s", part, advice[0] == '\0' ? "live" : "not live yet: ", advice);
    for (size_t i = 0; i < missing; i++)
        (void)printf("%s%s%s", i == 0 ? "not found: " : "",
                     json_string_value(json_array_get(names, i)), i + 1 < missing ? ", " : "\n");
    cli_line("%splugin (tools, skill, hooks): %s/plugin",
             cli_given(c, &opt_dry_run) ? "would write the " : "", state_dir);
    cli_line("%s", client_is_wired(state_dir, CLIENT_WAKE_LINE)
                       ? "Strata wakes idle agents; to end that: strata init --agents --no-wake"
                       : "to let Strata wake idle agents: strata init --agents --wake");
    if (client_is_wired(state_dir, CLIENT_TURNS_LINE))
        cli_line("%s", "a job that several Gateways have runs on only one of them, unless its name "
                       "ends in @here");
    if (client_is_wired(state_dir, CLIENT_NO_TURNS_LINE))
        cli_line(
            "%s",
            "this Gateway runs all its jobs; to take turns: strata init --agents --take-turns");
    cli_line(
        "agents in a sandbox write through the MCP tools; for the command line, let it write to %s",
        state_dir);
}

int client_setup_add(struct cli *c, const strata_init_result *made, struct client_report *report)
{
    char tree[STRATA_PATH_SIZE];
    const bool dry = cli_given(c, &opt_dry_run);
    report_init(c, report);
    /* The plugins of two workspaces need two names. A dry run may have no id yet. */
    const char *market =
        cli_format(c, "strata-%.8s", made->replica[0] != '\0' ? made->replica : "XXXXXXXX");
    const struct client_place at = {&c->texts, made->state_dir, market, tree};
    if (!strata_work_tree(cli_dir(c), tree))
        return cli_error(c, STRATA_IO, NULL, "%s: %s", cli_dir(c), strerror(errno));
    if (child_check(cli_host(c), "strata") != 0)
        cli_warn(c, "`strata` is not in PATH: clients start it by that name");
    const struct client *outdated = find_outdated_gateway(c, &at);
    int status = dry ? 0 : client_plugin_write(c, &at);
    for (size_t i = 0; status == 0 && client_part_at(i) != NULL; i++) {
        const struct client_part *part = client_part_at(i);
        status = add_part(c, &at, made, part, lists_of(report, part));
    }
    for (size_t i = 0; status == 0 && clients[i] != NULL; i++) {
        if (clients[i]->home == NULL)
            continue;
        status = add_home(c, &at, clients[i]->home, report);
        if (status == 0)
            client_offer_files(c, &at, clients[i]->home, ask);
    }
    if (status == 0 && !dry)
        status = add_waking(c, &at, report);
    if (status == 0 && !dry && outdated != NULL)
        cli_note(c, "%s", outdated->home->last_step);
    if (status == 0 && !dry && cli_given(c, &opt_agents_md))
        status = add_agents_md(c, made->state_dir, report);
    if (status == 0 && !dry)
        client_setup_check(c, made->state_dir, add_check, report->checks);
    if (status == 0 && !c->json && !c->quiet)
        put_setup(c, made->state_dir, report);
    return status;
}

/* --- undoing ---------------------------------------------------------------------------------- */

/* Such a line stands for nothing outside the state. */
static bool is_only_setting(const char *line)
{
    return line[0] != '\0' && strchr(line, ' ') == NULL;
}

static bool undo_change(struct cli *c, const char *state_dir, const char *line,
                        struct client_report *report)
{
    struct client_place at = {.texts = &c->texts, .state_dir = state_dir};
    const struct client_part *part = part_of(line, &at);
    const char *other =
        part != NULL && !part->local ? client_shared_remove(c, part->name, state_dir) : NULL;
    struct client_lists *lists = lists_of(report, part);
    bool undone = is_only_setting(line);
    if (other != NULL) {
        cli_note(c, "%s keeps its entry: another workspace needs it (%s)", part->name, other);
        add_text(lists->shared, line);
        return true;
    }
    if (part != NULL) /* a work tree that is gone took its settings with it */
        undone = (part->local && !st_exists(at.tree)) || change(c, &at, part, false, lists);
    else if (strncmp(line, "file ", 5) == 0)
        undone = !st_exists(line + 5) || agents_md_remove(c, line + 5);
    for (size_t i = 0; clients[i] != NULL; i++) {
        const struct client_home *home = clients[i]->home;
        if (home != NULL && strstr(line, home->line) == line) {
            at.tree = line + strlen(home->line);
            undone = client_home_change(c, &at, home, false);
        }
    }
    if (undone)
        add_text(lists->changes, line);
    return undone;
}

static bool loads_plugin(struct cli *c, const char *line)
{
    const struct client_part *part = part_of(line, &(struct client_place){.texts = &c->texts});
    return part != NULL && part->plugin_hooks != NULL;
}

int client_setup_remove(struct cli *c, const char *state_dir, struct client_report *report)
{
    char *rest = user_file_read(c, changes_path(state_dir).text);
    bool plugin_used = false;
    int status = 0;
    report_init(c, report);
    for (char *line; status == 0 && (line = strsep(&rest, "\n")) != NULL;)
        if (undo_change(c, state_dir, line, report))
            status = forget_change(c, state_dir, line);
        else if (loads_plugin(c, line))
            plugin_used = true;
    if (status == 0 && !plugin_used)
        client_plugin_remove(c, state_dir, report->calls.changes);
    return status;
}
