/* once_tools.h - tools of agents that must not run twice. Include it through strata.h. Since 0.5.0. */
#ifndef STRATA_ONCE_TOOLS_H
#define STRATA_ONCE_TOOLS_H

/*
 * A person lists a tool, and `strata hook` makes each call of it a once-only operation. The rules
 * reach all copies of the workspace. See docs/concepts/once-tools.md.
 *
 * Clients spell one tool in several ways, so Strata compares *plain* names: in lower case, without
 * a leading "mcp_", and with one "_" for each run of "_", "-" and ".".
 */

/* Of a name, and of the list of arguments, with the NUL byte. Clients allow 128 bytes for a name. */
#define STRATA_ONCE_TOOL_SIZE 200

typedef struct strata_once_tool {
    size_t size;
    const char *tool;     /* "mcp__mail__send"; a `*` stands for any text */
    const char *key_from; /* arguments, such as "to,message.subject"; NULL or "": all */
    bool needs_approval;
    uint64_t window_ms; /* how long the key of a call without a task holds; 0: an hour */
    uint64_t report_ms; /* a call without a report is in doubt after this time; 0: 5 minutes */
} strata_once_tool;

/* The caller has made sure that a person asks. Replaces an earlier rule for that name. */
int strata_once_tool_set(strata *s, const strata_once_tool *rule);
/* The same condition. STRATA_NOT_FOUND: there is no rule for that name. */
int strata_once_tool_lift(strata *s, const char *tool);

/* Lends each rule for the visit. */
int strata_once_tool_each(strata *s, int (*visit)(void *arg, const strata_once_tool *rule),
                          void *arg);
/* The rule for a call: that with its name, or else the longest that fits. Lends the texts.
 * STRATA_NOT_FOUND: the tool is not listed. */
int strata_once_tool_find(strata *s, const char *tool, strata_once_tool *out);

/* Whether a rule may fit. It reads two small files, so it is quick, and works even if the workspace
 * cannot be opened. If those files are lost or old, it asks the rules.
 * `dir` and `state_dir` are as in strata_open(). */
bool strata_once_tool_is_listed(const char *dir, const char *state_dir, const char *tool);
/* Makes those files agree with the rules. Setting a rule and receiving records do this by themselves. */
int strata_once_tools_refresh(strata *s);

/* A longer name is cut. */
void strata_once_tool_plain_name(const char *tool, char out[STRATA_ONCE_TOOL_SIZE]);

#endif
