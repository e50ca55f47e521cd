/* cmd_redact.c - `strata redact`: removing a leaked secret. No message here repeats the value. */
#include "base/os/terminal.h"
#include "frontends/cli/common/cli.h"

#include <inttypes.h>

static const struct cli_option opt_fact = {
    "--fact", 0, NULL, "the secret is the current value of ENTITY ATTRIBUTE", 0};

static const struct cli_option opt_file = {"--file", 0, "PATH",
                                           "erase all versions of this file or folder", 0};

struct redacting {
    struct cli *c;
    json_t *places; /* by kind and name: the versions of a fact are one place */
};

static const char *places(struct cli *c, const strata_redacted *r)
{
    return cli_format(
        c, "%s: %" PRIu64 " in records, %" PRIu64 " in the ledger, %" PRIu64 " in saved files",
        say_count(r->records + r->ledger + r->files, "place", "places").text, r->records, r->ledger,
        r->files);
}

static int ask(void *arg, const strata_redacted *found)
{
    struct cli *c = ((struct redacting *)arg)->c;
    if (cli_given(c, &opt_yes))
        return 1;
    if (c->json || !st_is_terminal(stdin) || !st_is_terminal(stderr))
        return 0;
    if (cli_given(c, &opt_file)) {
        json_t *list = ((struct redacting *)arg)->places;
        for (void *at = json_object_iter(list); at != NULL; at = json_object_iter_next(list, at))
            (void)fprintf(stderr, "  %s\n", json_object_iter_key(at));
        (void)fputs("No working file is deleted; each becomes local.\nErase all versions here and "
                    "on every replica, for good?",
                    stderr);
        return cli_confirm();
    }
    (void)fprintf(stderr, "The value is in %s.\nRemove it here and on every replica, for good?",
                  places(c, found));
    return cli_confirm();
}

static void add_leftover(void *arg, const strata_leftover *place)
{
    out_need_memory(cli_append(((struct redacting *)arg)->c->list,
                               json_pack("{s:s,s:o,s:s}", "kind", place->kind, "name",
                                         cli_string(place->name), "advice", place->advice)) == 0);
}

static void add_place(void *arg, const strata_redaction_place *place)
{
    struct redacting *x = arg;
    const char *key = cli_format(x->c, "%s %s", place->kind, place->name);
    json_t *earlier = json_object_get(json_object_get(x->places, key), "count");
    json_int_t count = json_integer_value(earlier) + (json_int_t)place->count;

    json_t *entry = json_pack("{s:s,s:o,s:I}", "kind", place->kind, "name", cli_string(place->name),
                              "count", count);
    out_need_memory(json_object_set_new_nocheck(x->places, key, entry) == 0);
}

static struct st_str value_of_fact(struct cli *c)
{
    strata_attribute a;
    int code = strata_fact_get(c->s, c->args[0], c->args[1], 0, &a);
    if (code == STRATA_OK && a.shown != NULL)
        return (struct st_str){a.shown->value, a.shown->value_size};
    c->status =
        code != STRATA_OK && code != STRATA_NOT_FOUND
            ? cli_fail(c, code)
            : cli_error(c, STRATA_NOT_FOUND,
                        "nothing was changed; give the secret itself with `strata redact -`",
                        "the attribute given with --fact has no single value now");
    return ST_STR("");
}

static struct st_str value_of(struct cli *c)
{
    if (c->arg_count != 1)
        return c->arg_count == 2 ? value_of_fact(c) : (struct st_str){NULL, 0};
    if (strcmp(c->args[0], "-") != 0 || !st_is_terminal(stdin))
        return cli_text(c, "VALUE", c->args[0], STRATA_VALUE_SIZE_MAX);
    static char typed[STRATA_VALUE_SIZE_MAX + 2];
    st_terminal_read_hidden("The secret (it is not shown): ", typed, sizeof typed);
    return st_str_of(typed);
}

static void put_leftovers(const json_t *list)
{
    if (json_array_size(list) > 0)
        (void)puts("These may still have it:");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *kind = "", *name = "", *advice = "";
        (void)json_unpack(json_array_get(list, i), "{s:s,s:s,s:s}", "kind", &kind, "name", &name,
                          "advice", &advice);
        (void)printf("  %s ", kind);
        out_put_name(stdout, name);
        (void)printf(": %s\n", advice);
    }
}

static void put_places(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *kind = "", *name = "";
        json_int_t count = 0;
        (void)json_unpack(json_array_get(list, i), "{s:s,s:s,s:I}", "kind", &kind, "name", &name,
                          "count", &count);
        cli_line("  %s %s: %s", kind, name, say_count((uint64_t)count, "time", "times").text);
    }
}

static int report(const struct redacting *x, const strata_redacted *r, bool dry_run)
{
    struct cli *c = x->c;
    json_t *list = cli_array(c);
    for (void *at = json_object_iter(x->places); at != NULL;
         at = json_object_iter_next(x->places, at))
        out_need_memory(json_array_append(list, json_object_iter_value(at)) == 0);

    if (c->json)
        return cli_pack(c, "{s:s?,s:b,s:I,s:I,s:I,s:O,s:O}", "order",
                        r->order[0] != '\0' ? r->order : NULL, "dry_run", dry_run, "records",
                        (json_int_t)r->records, "ledger", (json_int_t)r->ledger, "files",
                        (json_int_t)r->files, "leftovers", c->list, "places", list);
    if (r->records + r->ledger + r->files == 0)
        cli_done(c, NULL, "nothing to redact on this replica");
    else
        cli_done(c, NULL, "%s %s", dry_run ? "would redact" : "redacted", places(c, r));
    if (!c->quiet) {
        put_places(list);
        put_leftovers(c->list);
    }
    if (r->order[0] != '\0' && !dry_run)
        cli_note(c, "change the secret too: agents and programs may have read it");
    return 0;
}

static int cmd_redact(struct cli *c)
{
    strata_redacted result;
    if (cli_given(c, &opt_fact) != (c->arg_count == 2))
        return cli_usage(c, "give one VALUE, or --fact with ENTITY and ATTRIBUTE");
    const char *file = cli_value(c, &opt_file);
    if (file != NULL && c->arg_count > 0)
        return cli_usage(c, "give either a secret or --file");
    const char *why_not = file != NULL ? cli_why_no_person(c) : NULL;
    if (why_not != NULL && !cli_given(c, &opt_dry_run))
        return cli_error(c, STRATA_DENIED,
                         "nothing was changed; ask an operator (a human, not an agent or script) "
                         "to run it at a terminal",
                         "erasing a file needs an operator%s", why_not);
    if (cli_open(c) != 0)
        return c->status;
    struct st_str value = value_of(c);
    if (c->status != 0)
        return c->status;

    json_auto_t *found = json_object();
    struct redacting x = {c, found};
    strata_redaction how = {.size = sizeof how,
                            .value = value.p,
                            .value_size = value.n,
                            .dry_run = cli_given(c, &opt_dry_run),
                            .ask = ask,
                            .leftover = add_leftover,
                            .arg = &x,
                            .place = add_place,
                            .file = file};
    int code = strata_redact(c->s, &how, &result);
    bool keeps_copy = code == STRATA_CONFLICT && json_array_size(c->list) > 0;
    if (keeps_copy && !c->json)
        (void)report(&x, &result, false);
    return code == STRATA_OK ? report(&x, &result, how.dry_run) : cli_fail(c, code);
}

/* clang-format off */
const struct cli_command cli_redact_commands[] = {
    {"redact", "[VALUE | ENTITY ATTRIBUTE]", 0, 2, {&opt_fact, &opt_file, &opt_dry_run, &opt_yes},
     "remove a leaked secret, or the history of a file, from every replica",
     "Strata puts a marker in the place of the value: in facts, tasks, messages, tracked files, "
     "results and command lines, with all their history. Each other replica does the same at its "
     "next exchange. This cannot be undone.\n\n"
     "VALUE is `-` for standard input, @FILE, or the text itself, which your shell's history "
     "would keep. Each of its lines counts as a secret, except those that other files have too, "
     "such as the BEGIN and END lines of a key. Strata also finds a secret as JSON, shells and "
     "URLs spell it, and in UTF-16. It fails if a file or a key on this replica keeps the secret. Without VALUE, the command finishes earlier redactions, and names what may "
     "still have their values.\n\n"
     "--file erases all versions of a shared file or folder, text or binary. It deletes no working "
     "file: each machine keeps its own, which stays local from then on. This needs an operator at "
     "a terminal.\n\n"
     "Git keeps what earlier syncs have published. When all replicas have synced, stop your agents, "
     "and run `git gc --prune=now` on the remote and in each clone. Strata does "
     "not change your own commits.",
     {{"strata redact -", "type the secret; it is not shown"},
      {"strata redact --fact db password", "this fact's value, wherever it occurs"},
      {"strata redact @key.pem --dry-run", "only show the places"},
      {"strata redact --file scan.pdf", "take back a file that was shared by mistake"},
      {"strata redact", "which replicas, remotes and backups may still have it"}},
     cmd_redact, 0},
    {0},
};
/* clang-format on */
