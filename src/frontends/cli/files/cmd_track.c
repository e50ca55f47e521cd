/*
 * cmd_track.c - tracked files: track, untrack, append.
 */
#include "api/internal/file_history.h"
#include "api/internal/front_files.h"
#include "api/internal/front_links.h"
#include "api/internal/front_sharing.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/common/git_driver_setup.h"
#include "frontends/cli/files/git_records_setup.h"
#include "frontends/cli/files/shared_files.h"
#include "frontends/cli/files/track_remarks.h"

static const struct cli_option opt_seen_file = {
    "--seen", 0, NULL, "the agent has read FILE: merge its next edit against the current text", 0};
static const struct cli_option opt_take_file = {
    "--take", 0, NULL,
    "record the text of FILE as the next version, without a merge; missing lines are removed; with "
    "DIR/: also delete its missing files on all replicas",
    0};
static const struct cli_option opt_only_problem = {
    "--only", 0, "vanished|held|old", "answer only for the files of DIR/ with this pending item",
    0};
static const struct cli_option opt_with_joined = {
    "--with-joined", 0, NULL, "keep or add the lines that a joining replica had in FILE or DIR/",
    0};
static const struct cli_option opt_without_joined = {
    "--without-joined", 0, NULL, "remove those lines again, or leave them out", 0};
static const struct cli_option opt_merge_offer = {
    "--merge", 0, NULL, "merge the changes that a save of FILE lacked, as its pending item offers",
    0};
static const struct cli_option opt_whole_directory = {
    "--all", 0, NULL, "with DIR/: also share scripts, other text, and binary files up to 4 MiB", 0};
static const struct cli_option opt_shared_files = {
    "--shared", 0, NULL, "list the files of all replicas, also deleted and left-out ones", 0};

static int visit_file(void *arg, const strata_tracked *file)
{
    struct cli *c = arg;
    bool is_whole = file->directory && st_path_is_in_whole_directory(c->s, file->path);
    c->listed++;
    if (c->json) {
        json_t *one = json_pack("{s:o,s:b,s:b}", "file", cli_string(file->path), "pattern",
                                file->pattern, "held", file->held);
        if (file->directory)
            one = out_json_set(one, "directory", json_true());
        return cli_append(c->list, is_whole ? out_json_set(one, "all", json_true()) : one);
    }
    if (is_whole) {
        cli_line("%s (with --all)", file->path);
        return 0;
    }
    const char *held = file->held ? " (on hold: its text is not shared)" : "";
    cli_line("%s%s", st_path_as_seen(c->s, file->path).text,
             file->pattern ? " (and what matches later)" : held);
    return 0;
}

/* Calls fn for every FILE; the first that fails ends it. */
static int call_each(struct cli *c, int (*fn)(strata *s, const char *path), const char *did)
{
    for (size_t i = 0; i < c->arg_count; i++) {
        int code = fn(c->s, c->args[i]);
        if (code != STRATA_OK)
            return cli_fail(c, code);

        bool has_notice = fn == strata_track && c->args[i][0] == '!';
        if (c->json)
            (void)cli_append(c->list, cli_string(c->args[i]));
        else if (!c->quiet && !has_notice)
            cli_line("%s %s", c->args[i], did);
    }
    return 0;
}

static int each_file(struct cli *c, int (*fn)(strata *s, const char *path), const char *did)
{
    int status = call_each(c, fn, did);
    return status == 0 && c->json ? cli_pack(c, "{s:O}", "files", c->list) : status;
}

static int list_tracked(struct cli *c)
{
    int code = strata_file_each(c->s, visit_file, c);
    if (code == STRATA_OK && c->listed > 0)
        return track_answer(c);

    int status =
        cli_listed(c, code, "files",
                   "no file is tracked here; `strata track ./` tracks the notes of this directory");
    if (status == 0 && !c->json)
        shared_files_note_untracked(c, c->s);
    return status;
}

/* As in Git, a directory needs no slash. */
static void add_slashes(struct cli *c, const char **paths, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!out_ends_with(paths[i], "/") &&
            st_path_on_disk(cli_dir(c), paths[i]) == ST_DISK_DIRECTORY)
            paths[i] = cli_format(c, "%s/", paths[i]);
}

static int count_file(void *count, const strata_tracked *file)
{
    *(size_t *)count += !file->pattern;
    return 0;
}

/* `track memory/ --except a.md` reads as if it meant memory/a.md. */
static void warn_if_outside(struct cli *c, const char *exception)
{
    for (size_t i = 0; i < c->arg_count; i++)
        if (!out_ends_with(c->args[i], "/") || st_given_path_is_inside(c->s, exception, c->args[i]))
            return;
    cli_warn(c,
             "--except %s keeps nothing in %s local, because its path starts at the current "
             "directory; for a file in there, use --except %sNAME",
             exception, c->args[0], c->args[0]);
}

static bool is_inside(struct cli *c, const char *path, const char *folder)
{
    const char *closed = out_ends_with(folder, "/") ? folder : cli_format(c, "%s/", folder);
    return st_path_on_disk(cli_dir(c), folder) == ST_DISK_DIRECTORY &&
           st_given_path_is_inside(c->s, path, closed);
}

/* A shell turns a wildcard into several words, and all but the first would be tracked. But a directory may
 * follow its exception, and so may the one path that is shared within an exception. */
static bool may_come_from_wildcard(struct cli *c, const char *exception, const char *next)
{
    if (next == NULL || st_path_on_disk(cli_dir(c), next) == ST_DISK_NOTHING)
        return false;

    for (size_t i = 0; i < c->repeat_count; i++)
        if (is_inside(c, c->repeated[i], next))
            return false;
    add_slashes(c, &next, 1);
    return c->arg_count > 1 || !is_inside(c, next, exception);
}

static int track_given(struct cli *c)
{
    for (size_t i = 0; i < c->repeat_count; i++)
        if (may_come_from_wildcard(c, c->repeated[i], c->after_repeated[i]))
            return cli_usage(
                c,
                "--except takes one path, so %s would be shared. Nothing was changed: except the "
                "whole folder, or repeat --except. Paths to share go before --except",
                say_shown(c->after_repeated[i]).text);

    for (size_t i = 0; i < c->repeat_count; i++) {
        int code = st_track_except(c->s, c->repeated[i]);
        if (code != STRATA_OK)
            return cli_fail(c, code);
        if (c->arg_count > 0)
            warn_if_outside(c, c->repeated[i]);
    }

    bool has_rule = false;
    for (size_t i = 0; i < c->arg_count; i++)
        has_rule = has_rule || out_ends_with(c->args[i], "/") || strpbrk(c->args[i], "*?[") != NULL;
    if (!has_rule)
        return each_file(c, strata_track, "is tracked");

    bool is_whole = cli_given(c, &opt_whole_directory);
    int status = call_each(c, is_whole ? st_track_whole : strata_track, "is tracked");
    if (status != 0)
        return status;

    size_t count = 0;
    if (!c->json && strata_file_each(c->s, count_file, &count) == STRATA_OK)
        cli_note(c, "%zu %s tracked now; `strata track` lists them", count,
                 count == 1 ? "file is" : "files are");
    return track_answer(c);
}

static int with_joined(strata *s, const char *path)
{
    return st_join_answer(s, path, true);
}

static int without_joined(strata *s, const char *path)
{
    return st_join_answer(s, path, false);
}

static int answer_item(struct cli *c, const char *name, bool take)
{
    static const char *const names[ST_PROBLEM_KINDS] = {[ST_PROBLEM_VANISHED] = "vanished",
                                                        [ST_PROBLEM_HELD] = "held",
                                                        [ST_PROBLEM_OLD_TEXT] = "old"};
    enum st_file_problem problem = ST_PROBLEM_NONE;
    for (int i = 0; i < ST_PROBLEM_KINDS; i++)
        if (names[i] != NULL && strcmp(names[i], name) == 0)
            problem = (enum st_file_problem)i;
    if (problem == ST_PROBLEM_NONE)
        return cli_usage(c, "--only takes vanished, held or old");
    if (c->arg_count != 1 || !out_ends_with(c->args[0], "/") || c->repeat_count > 0)
        return cli_usage(c, "--only needs one DIR/, and goes with --take only");
    if (cli_open(c) != 0)
        return c->status;

    int code = st_problem_answer(c->s, c->args[0], problem, take);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:[o]}", "files", cli_string(c->args[0]));
    return cli_done(c, NULL, "%s: %s the %s files", c->args[0],
                    take ? "shared the state of" : "restored", name);
}

static const struct track_mode {
    const struct cli_option *option;
    int (*call)(strata *s, const char *path);
    const char *did;
} modes[] = {
    {&opt_seen_file, strata_file_seen, "is marked as read"},
    {&opt_take_file, strata_file_take, "is now the current version"},
    {&opt_with_joined, with_joined, "has the joining lines"},
    {&opt_without_joined, without_joined, "is without the joining lines"},
    {&opt_merge_offer, st_offer_accept, "has the offered changes"},
    {&opt_allow_secret, st_secret_allow, "is shared as it is"},
};

static int check_whole(struct cli *c, bool has_mode)
{
    bool are_directories = c->arg_count > 0;
    for (size_t i = 0; i < c->arg_count; i++)
        are_directories = are_directories && out_ends_with(c->args[i], "/");
    if (cli_given(c, &opt_whole_directory) && (has_mode || !are_directories))
        return cli_usage(c, "--all needs a directory, and goes with --except only");
    return 0;
}

static int cmd_track(struct cli *c)
{
    const struct track_mode *mode = NULL;
    for (size_t i = 0; i < sizeof modes / sizeof *modes; i++) {
        if (!cli_given(c, modes[i].option))
            continue;
        if (mode != NULL)
            return cli_usage(c, "give either %s or %s", mode->option->name, modes[i].option->name);
        mode = &modes[i];
    }

    const char *only = cli_value(c, &opt_only_problem);
    if ((mode == NULL || mode->option == &opt_allow_secret) && only == NULL) {
        add_slashes(c, c->args, c->arg_count);
        add_slashes(c, c->repeated, c->repeat_count);
    }
    if (cli_given(c, &opt_shared_files) && (c->arg_count > 0 || only != NULL))
        return cli_usage(c, "--shared only lists, and takes no FILE");
    if (check_whole(c, mode != NULL || only != NULL) != 0)
        return c->status;
    if (only != NULL && mode != NULL && mode->option != &opt_take_file)
        return cli_usage(c, "give either %s or --only", mode->option->name);
    if (only != NULL)
        return answer_item(c, only, mode != NULL);
    if (c->arg_count == 0 && mode != NULL)
        return cli_usage(c, "%s needs a FILE", mode->option->name);
    if (c->repeat_count > 0 && (mode != NULL || cli_given(c, &opt_shared_files)))
        return cli_usage(c, "--except goes with --all only");
    int status = cli_open(c);
    if (status != 0)
        return status;
    if (c->arg_count == 0 && c->repeat_count == 0)
        return cli_given(c, &opt_shared_files) ? shared_files_list(c) : list_tracked(c);
    if (mode != NULL)
        return each_file(c, mode->call, mode->did);
    status = track_given(c);
    if (status == 0)
        git_records_set_up_job(c);
    /* Where a person has agreed that records travel with commits, Git merges the file with us,
     * too. */
    if (status == 0 && git_records_wanted(c, NULL))
        status = git_driver_tracked(c);
    return status;
}

static int cmd_untrack(struct cli *c)
{
    add_slashes(c, c->args, c->arg_count);
    return each_file(c, strata_untrack, "is no longer tracked; its text stays");
}

static int cmd_append(struct cli *c)
{
    struct st_str text = cli_text(c, "TEXT", c->args[1], STRATA_VALUE_SIZE_MAX);
    if (cli_open(c) != 0)
        return c->status;
    c->files_scanned_ms = 0; /* the file may be new to a tracked directory */
    int code = strata_append(c->s, c->args[0], text.p, text.n);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o,s:I}", "file", cli_string(c->args[0]), "bytes",
                        (json_int_t)text.n);
    return cli_done(c, NULL, "appended to %s", c->args[0]);
}

/* clang-format off */
const struct cli_command cli_track_commands[] = {
    {"track", "[FILE ...]", 0, 1024,
     {&opt_seen_file, &opt_take_file, &opt_only_problem, &opt_with_joined, &opt_without_joined,
      &opt_merge_offer, &opt_except, &opt_whole_directory, &opt_shared_files},
     "share files or a directory, and merge edits; without FILE, list them",
     "`strata share` tracks a whole folder for you. Use track to list the shared files, or to share "
     "fewer.\n\n"
     "You can change a tracked file with any editor. The next strata command records the edit, "
     "and merges it with the edits of other writers and replicas. If two edits change the same "
     "lines, Strata keeps both versions; see `strata pending`.\n\n"
     "A directory shares its Markdown, text, JSON, JSON Lines, YAML and CSV files at any "
     "depth. Creating, deleting and renaming them reaches each replica that tracks the directory. "
     "Strata skips dot files, dependencies, nested repositories, credentials, what Git ignores, and "
     "files that make tools run commands. It lists what it skips, here and on other replicas. "
     "Backups of a skipped file are skipped too. The rules of .gitignore reach the other replicas, "
     "which adopt them; `track '!RULE'` removes an adopted one, or goes on sharing the files that a new rule has put on hold.\n\n"
     "--all adds scripts, package manifests, other text and binary files; each replica has to choose "
     "it.\n\n"
     "A save is put on hold if it seems to have a secret, is a copy of a private file, or is an "
     "archive. With --allow-secret, an operator shares FILE all the same, or each such file of DIR/.\n\n"
     "A pattern in quotes tracks the matching files, also future and received ones; ** stands for "
     "any directories. There a deletion stays local. `track FILE` restores a deleted file. A file "
     "can hold 64 MB of text, and a line 240 KiB.\n\n"
     "Strata puts a file on hold if its text is no edit: an older one from Git or a backup, or one "
     "with conflict markers. `track FILE` brings it up to date. `track --take FILE` makes that text "
     "current on all replicas. Both also take DIR/.",
     {{"strata track ./", "the notes and state files here, now and later"},
      {"strata track ./ --all", "also scripts and images"},
      {"strata track MEMORY.md", "one file"},
      {"strata track 'memory/**/*.md'", "all that match, later ones too"},
      {"strata track --seen MEMORY.md --agent ann", "for hooks: ann has read it now"}},
     cmd_track, CLI_PAGE_LISTS},
    {"untrack", "FILE ...", 1, 1024, {NULL}, "stop tracking a file, pattern or directory",
     "The files stay as they are, and so does their history. A file or DIR/ within a tracked "
     "directory is excluded on this replica, until you track it again. If `strata pending` asks about an ignore rule, name the rule to exclude its files.",
     {{"strata untrack MEMORY.md", "make it an ordinary file again"}}, cmd_untrack, CLI_OPENS},
    {"append", "FILE TEXT", 2, 2, {NULL}, "append a line to a file",
     "Appends the text in one write. Once the command has answered, the text is on disk. Many "
     "processes can append in parallel. The file need not be tracked.",
     {{"strata append memory/today.md \"- the port is 9090\"", "one line"},
      {"git log -1 | strata append log.md -", "a longer text"}},
     cmd_append, 0},
    {0},
};
/* clang-format on */
