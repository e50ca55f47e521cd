/*
 * client_table.h - the one list of the clients. It is a macro, because help texts are constants.
 *
 * `init --agents` sets the clients up in this order. The first one is the caller of a hook that has
 * no --client.
 */
#ifndef ST_CLIENTS_CLIENT_TABLE_H
#define ST_CLIENTS_CLIENT_TABLE_H

/* clang-format off */
/*        name      for people     `run` starts it   it calls hooks */
#define CLIENT_TABLE(FIRST, ROW)                                    \
    FIRST(claude,   "Claude Code", YES,              YES)           \
    ROW(  codex,    "Codex",       YES,              YES)           \
    ROW(  openclaw, "OpenClaw",    NO,               YES)           \
    ROW(  copilot,  "Copilot",     YES,              YES)           \
    ROW(  gemini,   "Gemini",      YES,              YES)           \
    ROW(  opencode, "opencode",    YES,              YES)           \
    ROW(  cursor,   "Cursor",      NO,               NO)
/* clang-format on */

/* Lists for help texts and errors: "Claude Code, Codex", "claude, codex" and "claude|codex". */
#define CLIENT_TITLES       CLIENT_TABLE(CLIENT_TITLE, CLIENT_NEXT_TITLE)
#define HEADLESS_NAMES      CLIENT_TABLE(CLIENT_NAME, CLIENT_NEXT_RUN)
#define CLIENT_HOOK_CALLERS CLIENT_TABLE(CLIENT_NAME, CLIENT_NEXT_CALLER)
#define CLIENT_USUAL_CALLER CLIENT_TABLE(CLIENT_NAME, CLIENT_NOTHING)

#define CLIENT_IF_YES(text) text
#define CLIENT_IF_NO(text)
#define CLIENT_NOTHING(name, title, is_run, has_hooks)
#define CLIENT_NAME(name, title, is_run, has_hooks)        #name
#define CLIENT_TITLE(name, title, is_run, has_hooks)       title
#define CLIENT_NEXT_TITLE(name, title, is_run, has_hooks)  ", " title
#define CLIENT_NEXT_RUN(name, title, is_run, has_hooks)    CLIENT_IF_##is_run(", " #name)
#define CLIENT_NEXT_CALLER(name, title, is_run, has_hooks) CLIENT_IF_##has_hooks("|" #name)

#endif
