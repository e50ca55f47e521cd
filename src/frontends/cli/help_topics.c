/* help_topics.c - `strata help WORD` for a word that is no command: it leads to commands and to a page of the manual. */
#include "frontends/cli/commands.h"

#include "base/util/text_scan.h"

#include <ctype.h>
#include <string.h>

/* clang-format off */
static const struct topic {
    const char *words;    /* its name, then synonyms */
    const char *page;     /* below docs/, without ".md" */
    const char *commands;
} topics[] = {
    {"access token|authentication|auth|HTTP|API", "reference/access", "access grant|access revoke|serve"},
    {"attempts|retries|backoff|failure", "concepts/attempts", "rules|reopen|output"},
    {"clients|claude|codex|gemini|copilot|cursor|opencode|hooks|heartbeats", "reference/agents", "init|run|hook|mcp"},
    {"configuration|config|settings|environment variable|environment|env|variable", "reference/configuration", "rules"},
    {"conflict|merging", "concepts/merging", "pending|resolve"},
    {"consistency|CRDT|version vector|write-ahead log|WAL|layer|partition|linearizable", "concepts/layers", "audit|log"},
    {"costs|money|price|spending limit|usage", "guides/costs", "budget set|report"},
    {"dashboard|web UI|UI|web|browser|page", "reference/page", "serve|top"},
    {"deploy key|SSH", "guides/deploy-key", "share"},
    {"exit code|exit status|JSON|scripting", "reference/json", ""},
    {"FAQ|questions|bugs", "faq", ""},
    {"Git", "reference/git", "share|sync|revert"},
    {"glossary|vocabulary", "concepts/glossary", ""},
    {"going back|go back|older version", "concepts/tracked-files", "revert|undo|restore"},
    {"guards|guarded file", "guides/guarded-files", "rules|accept|reject"},
    {"idempotency key|idempotency|idempotent|exactly once|side effect|in doubt", "guides/never-send-twice", "once|op settle"},
    {"installing|install", "guides/installing", "init"},
    {"lease|lease duration|TTL|term|fencing token|token|mutex", "concepts/locks", "claim|lock|renew|fence"},
    {"ledger", "concepts/ledger", "once|claim|lock"},
    {"manual|docs|documentation|guide", "README", ""},
    {"memory|shared files|tracked files", "concepts/tracked-files", "share|track|fact set"},
    {"merge queue|target branch|base branch|target|lander|check", "concepts/landing", "rules|land|landing list"},
    {"monitoring|metrics|Prometheus|alert", "guides/monitoring", "health|notify add"},
    {"on hold|hold|stop", "guides/stopping-a-task", "update|pause|cancel"},
    {"operator|human|person|approval", "concepts/operator", "pending|status"},
    {"parallel|in parallel|concurrency|jobs", "concepts/run", "run|rules"},
    {"pending item|case", "reference/cases", "pending|resolve"},
    {"platforms|macOS|Mac|Windows|WSL", "reference/systems", ""},
    {"privacy|telemetry", "reference/privacy", "redact"},
    {"prompt|brief|permissions", "reference/run-clients", "run|output"},
    {"pull request|PR|GitHub|Gitea|protected branch", "guides/a-protected-main-branch", "rules|land"},
    {"quorum|Raft|etcd|majority|leader", "concepts/cluster", "cluster start|cluster status"},
    {"recurring task|recurring|cron|schedule", "guides/recurring-work", "add|list"},
    {"replica|replication|copy", "concepts/sync", "share|sync"},
    {"sandbox|confine|confinement|bubblewrap|isolation", "guides/confinement", "rules|run"},
    {"SDK|Python|TypeScript|library", "guides/programs", ""},
    {"secret|credential|password|API key|leak", "reference/secret-screen", "redact|track|access grant"},
    {"security|trust|encryption|impersonation|offboarding", "reference/security", "access revoke|cluster leave"},
    {"service|systemd|daemon|usage limit|recipe", "guides/recipes", "run|work"},
    {"size|capacity|disk space", "guides/archive", "archive|clean"},
    {"stop syncing|stop sync|pause syncing|pause sync|syncing", "reference/sync", "sync|uninit"},
    {"subtask|epic|group|part|review", "concepts/groups-and-reviews", "add|accept|reject"},
    {"task|issue|claimed|dependency|dependencies|priority", "concepts/tasks", "add|list|next|done|dep add"},
    {"team|teammate|machines|offline|failover", "guides/two-machines", "share|status|cluster start"},
    {"troubleshooting|debug|verbose|trace|fix|error", "guides/troubleshooting", "doctor|health"},
    {"unattended run|unattended|overnight|night", "guides/unattended-run", "plan|run|report"},
    {"uninstalling|uninstall", "guides/uninstalling", "uninit"},
    {"upgrading|upgrade|downgrade|rollback|changelog", "reference/upgrading", "backup|doctor"},
    {"worktree|work tree|setup|set-up|monorepo", "guides/worktrees", "rules|run"},
};
/* clang-format on */

#define TOPIC_COUNT (sizeof topics / sizeof topics[0])

static size_t singular_size(struct st_str word)
{
    bool is_plural = word.n > 1 && tolower((unsigned char)word.p[word.n - 1]) == 's';
    return word.n - is_plural;
}

static int folded(char letter)
{
    return letter == '-' ? ' ' : tolower((unsigned char)letter);
}

/* "Exit-Codes" is "exit code". */
static bool is_same_term(struct st_str a, struct st_str b)
{
    size_t size = singular_size(a);
    if (size != singular_size(b))
        return false;

    for (size_t i = 0; i < size; i++)
        if (folded(a.p[i]) != folded(b.p[i]))
            return false;
    return true;
}

static const struct topic *find_topic(const char *word)
{
    for (size_t i = 0; i < TOPIC_COUNT; i++)
        for (struct st_str rest = st_str_of(topics[i].words); rest.n > 0;)
            if (is_same_term(st_take_until(&rest, '|'), st_str_of(word)))
                return &topics[i];
    return NULL;
}

/* The program is in PREFIX/bin, or in the build directory of a clone. */
static const char *page_path(struct cli *c, const char *page)
{
    const char *relative = cli_format(c, "docs/%s.md", page);
    char prefix[ST_PATH_SIZE];
    if (!st_program_path(prefix))
        return relative;

    for (int level = 0; level < 2 && strrchr(prefix, '/') != NULL; level++)
        *strrchr(prefix, '/') = '\0';

    const char *installed = cli_format(c, "%s/share/doc/strata/%s", prefix, relative);
    if (st_exists(installed))
        return installed;

    const char *in_clone = cli_format(c, "%s/%s", prefix, relative);
    return st_exists(in_clone) ? in_clone : relative;
}

struct st_str cli_help_topic_name(size_t index)
{
    struct st_str words = st_str_of(index < TOPIC_COUNT ? topics[index].words : "");
    return st_take_until(&words, '|');
}

bool cli_help_topic(struct cli *c, const char *word)
{
    if (strcmp(word, "topics") == 0) {
        for (size_t i = 0; i < TOPIC_COUNT; i++)
            cli_line("%.*s", (int)strcspn(topics[i].words, "|"), topics[i].words);
        return true;
    }

    const struct topic *topic = find_topic(word);
    if (topic == NULL)
        return false;

    int name_size = (int)strcspn(topic->words, "|");
    cli_line("%.*s: read %s", name_size, topic->words, page_path(c, topic->page));
    for (struct st_str rest = st_str_of(topic->commands); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '|');
        const struct cli_command *command =
            cli_help_group_command(cli_format(c, "%.*s", (int)name.n, name.p));
        cli_line("  strata help %-18s %s", command->name, command->summary);
    }
    return true;
}
