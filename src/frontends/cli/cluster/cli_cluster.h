/* cli_cluster.h - what the commands of `strata cluster` share, also with `serve` and `status`. */
#ifndef ST_CLI_CLUSTER_H
#define ST_CLI_CLUSTER_H

#include "actions/machine/roster.h"
#include "frontends/cli/common/cli.h"

/* --- cluster_options.c ------------------------------------------------------------------------ */

extern const struct cli_option opt_machine_name, opt_address, opt_cluster_port, opt_quota, opt_unit,
    opt_guest, opt_find, opt_etcd_url, opt_etcd_authority, opt_etcd_certificate, opt_etcd_key,
    opt_etcd_login;

/* The given options, as members of a config. Sets c->status. */
json_t *cli_cluster_settings(struct cli *c);
void cli_check_machine_name(struct cli *c, const char *name);
/* Gives a config without a port the one that this copy had in its last cluster, if that is free. */
void cli_recall_port(struct cli *c, json_t *config);
/* Gives a config without a port that of the `old` machine, or a free one. */
void cli_choose_port(json_t *config, const struct machine *old);

/* --- service_launch.c ------------------------------------------------------------------------- */

/* The path of strata-serve, from that of this program. If it is missing, refuses and returns NULL. */
const char *cli_find_server(struct cli *c, const char *program);
/* The same, if it supports clusters. */
const char *cli_find_cluster_server(struct cli *c);
int cli_refuse_for(struct cli *c, const struct st_fault *fault);
/* Refuses agents, opens the workspace, and waits for other commands that change the cluster. */
int cli_begin_cluster_change(struct cli *c);
void cli_offer_unit(struct cli *c, const struct machine *m);
/* Starts the service if necessary, and waits until its status file fulfils the condition. Refuses
 * the call if that takes too long; `what` completes "timed out waiting for". */
typedef bool cli_condition(const json_t *file, const char *name);
int cli_await_service(struct cli *c, const struct machine *m, cli_condition *holds,
                      const char *name, const char *what);
cli_condition cli_service_runs, cli_etcd_answers, cli_cluster_available;
/* Begins a change, opens this machine's files, and awaits its service. */
int cli_open_machine(struct cli *c, struct machine *m, cli_condition *holds, const char *what);

/* --- cluster_overview.c ----------------------------------------------------------------------- */

bool cli_service_holds_lock(const char *state_dir);
/* What `cluster status --json` prints; NULL outside a cluster. It sends no request. */
json_t *cli_cluster_overview(struct cli *c);
void cli_put_cluster(const json_t *overview);
/* Ends a command with the overview, and for people with `note`, which may be NULL. */
int cli_show_cluster(struct cli *c, const char *note);

#endif
