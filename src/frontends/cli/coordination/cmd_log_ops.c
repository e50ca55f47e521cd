/* cmd_log_ops.c - log --ops, log verify: the ledger, in words. */
#include "frontends/cli/coordination/cli_ledger.h"

#include "actions/output/evidence.h"

#include <string.h>

#define EVIDENCE_MAX 300

/* The words for each command of the ledger. The agent precedes them; the subject follows. */
static const struct {
    const char *command, *words;
} sentences[] = {
    {"propose", "proposed"},
    {"approve", "approved"},
    {"reject", "rejected"},
    {"grant", "asked for the grant of"},
    {"start", "started"},
    {"renew", "renewed the lease of"},
    {"report", "reported the result of"},
    {"refuse", "reported no effect of"},
    {"lapse", "noted the expired lease or lost process of"},
    {"expire", "noted the expiry of"},
    {"reissue", "reissued"},
    {"settle", "settled"},
    {"again", "wants another run of"},
    {"prune", "pruned"},
    {"clear", "ended the doubt about unknown keys"},
    {"lease-acquire", "asked for"},
    {"lease-renew", "renewed the lease of"},
    {"lease-release", "gave back"},
    {"lease-lapse", "noted the expired lease of"},
    {"rearm", "restarted, on another clock, the lease of"},
    {"lease-rearm", "restarted, on another clock, the lease of"},
    {"reserve", "asked for the paths"},
    {"unreserve", "gave back the paths"},
    {"claim-checkpoint", "left a checkpoint of"},
    {"claim-finish", "finished"},
    {"claim-reopen", "reopened"},
    {"claim-copied", "copied outcomes of tasks"},
    {"seal", "sealed the ledger; it continues in"},
    {"generation", "took over in"},
    {"run-ended", "noted the end of all processes of"},
    {"budget-set", "set a limit of the budget"},
    {"budget-remove", "removed a limit of the budget"},
    {"budget-confirm", "confirmed the budget"},
    {"set-aside", "asked for the amount of"},
    {"spend-settle", "reported on the cost of"},
};

static const char *words_of(const char *command)
{
    for (size_t i = 0; i < sizeof sentences / sizeof sentences[0]; i++)
        if (strcmp(sentences[i].command, command) == 0)
            return sentences[i].words;
    return "gave a command of a newer version";
}

struct ops {
    struct cli *c;
    uint64_t last, wanted; /* positions: of the last command; of the last that was an alternative */
    size_t count;
};

/* Of a claim: what happened to the task. */
static const char *outcome_of(const strata_command *k)
{
    return strcmp(k->command, "claim-finish") != 0 ? k->outcome
           : strcmp(k->outcome, "committed") == 0  ? "done"
           : strcmp(k->outcome, "retry") == 0      ? "to be tried again"
                                                   : k->outcome;
}

/* What came of it. */
static const char *verdict_words(const strata_command *k)
{
    static const struct {
        const char *verdict, *words;
    } words[] = {
        {"same", "no change"},
        {"refused", "refused in its current state"},
        {"mismatch", "refused: the key stands for something else"},
        {"stale", "refused: the fencing token is stale"},
        {"held", "refused: another agent holds it"},
        {"pruned", "refused: known before, and pruned"},
        {"person", "refused: only an operator may do that"},
        {"sealed", "refused: the ledger was sealed"},
        {"invalid", "refused: over a limit or not well-formed"},
        {"skipped", "not wanted any more"},
        {"ended", "refused: it has an outcome"},
    };
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
        if (strcmp(words[i].verdict, k->verdict) == 0)
            return words[i].words;
    return k->verdict;
}

/* "17 2026-11-23T22:51:32Z ann: settled deploy-42 as committed (token 9); by eve: it is there ->
 * done" */
static void put_command(const strata_command *k, bool or_else)
{
    cli_put("%llu %.19sZ %s: %s", (unsigned long long)k->position, say_stamp(k->time_ms).text,
            k->agent[0] != '\0'    ? k->agent
            : k->person[0] != '\0' ? k->person
                                   : "strata",
            or_else ? "or else for" : words_of(k->command));
    if (k->kind[0] != '\0')
        cli_put(" %s", k->kind);
    if (k->key[0] != '\0')
        cli_put(" %s", say_name(k->key).text);
    if (k->tree[0] != '\0')
        cli_put(" (worktree %s)", k->tree);
    if (k->successor[0] != '\0')
        cli_put(" %s", k->successor);
    if (k->generation != 0)
        cli_put(", generation %llu", (unsigned long long)k->generation);
    if (k->forced)
        (void)fputs(", by force", stdout);
    if (k->outcome[0] != '\0')
        cli_put(" as %s", outcome_of(k));
    if (k->token != 0)
        cli_put(" (token %llu)", (unsigned long long)k->token);
    if (k->by_check)
        (void)fputs("; by its check command", stdout);
    if (k->person[0] != '\0')
        cli_put("; by %s", k->person);
    if (k->evidence[0] != '\0')
        cli_put(": %s", say_cut(k->evidence, strlen(k->evidence), EVIDENCE_MAX).text);
    if (k->verdict[0] != '\0')
        cli_put(" -> %s", verdict_words(k));
    (void)putchar('\n');
}

static int visit_command(void *arg, const strata_command *k)
{
    struct ops *o = arg;
    o->last = k->position;
    o->count++;
    if (o->c->json)
        return cli_append(o->c->list, out_json_command(k));
    put_command(k, k->alternative && o->wanted == k->position);
    if (k->alternative)
        o->wanted = k->position;
    return ferror(stdout) ? 1 : 0;
}

int cli_log_ops(struct cli *c, size_t limit, bool since, uint64_t after)
{
    struct ops o = {.c = c};
    strata_coordinator k;
    uint64_t dropped = 0;
    cli_refresh_ledger(c);
    int code = strata_coordinator_get(c->s, &k);
    if (code == STRATA_OK)
        code = strata_commands_dropped(c->s, &dropped);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (!since)
        after = limit != 0 && k.position > limit ? k.position - limit : 0;
    if (after < dropped) {
        cli_note(c, "the entries up to %llu were dropped with the archives; their keys stay known",
                 (unsigned long long)dropped);
        after = dropped;
    }
    o.last = after;
    code = strata_commands(c->s, after, limit, visit_command, &o);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    bool more = since ? o.last < k.position : after > dropped;
    if (c->json)
        return cli_pack(c, "{s:O,s:b,s:I}", "commands", c->list, "more", (int)more, "next",
                        (json_int_t)o.last);
    if (more && since)
        cli_note(c, "there is more; continue with: strata log --ops --since %llu",
                 (unsigned long long)o.last);
    else if (more)
        cli_note(c, "there is more before; --limit N prints more entries, --limit 0 all");
    else if (o.count == 0)
        cli_note(c, since || dropped > 0 ? "nothing since then" : "the ledger is empty");
    return 0;
}

static int cmd_log_verify(struct cli *c)
{
    strata_coordinator k;
    int code = strata_log_verify(c->s, &k);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:I,s:s,s:I,s:b}", "position", (json_int_t)k.position, "head", k.head,
                        "generation", (json_int_t)k.generation, "sealed", k.sealed);
    (void)printf("%llu entries, all links hold, head %s\n", (unsigned long long)k.position, k.head);
    return 0;
}

/* clang-format off */
const struct cli_command cli_log_ops_commands[] = {
    {"log verify", "", 0, 0, {NULL}, "check every link of the ledger, and print its head",
     "Two replicas with the same head have the same once-only operations, locks and claims in "
     "the same order. If a link is broken, the message names it, and the exit code is 1.",
     {{"strata log verify", "the whole ledger"}}, cmd_log_verify, CLI_READS | CLI_OPENS},
    {0},
};
/* clang-format on */
