/* command_tables.c - the tables of plain commands. A new cmd_*.c file adds its table here,
 * and its commands to help_groups.c. */
#include "frontends/cli/commands.h"

extern const struct cli_command cli_init_commands[];
extern const struct cli_command cli_share_commands[];
extern const struct cli_command cli_prime_commands[];
extern const struct cli_command cli_hook_commands[];
extern const struct cli_command cli_mcp_commands[];
extern const struct cli_command cli_completion_commands[];
extern const struct cli_command cli_help_commands[];
extern const struct cli_command cli_plan_commands[];
extern const struct cli_command cli_work_commands[];
extern const struct cli_command cli_land_commands[];
extern const struct cli_command cli_diff_commands[];
extern const struct cli_command cli_undo_commands[];
extern const struct cli_command cli_clean_commands[];
extern const struct cli_command cli_track_commands[];
extern const struct cli_command cli_blame_commands[];
extern const struct cli_command cli_view_commands[];
extern const struct cli_command cli_watch_commands[];
extern const struct cli_command cli_merge_driver_commands[];
extern const struct cli_command cli_once_commands[];
extern const struct cli_command cli_lock_commands[];
extern const struct cli_command cli_coordinator_commands[];
extern const struct cli_command cli_cluster_start_commands[];
extern const struct cli_command cli_cluster_join_commands[];
extern const struct cli_command cli_cluster_manage_commands[];
extern const struct cli_command cli_cluster_keys_commands[];
extern const struct cli_command cli_access_commands[];
extern const struct cli_command cli_top_commands[];
extern const struct cli_command cli_serve_commands[];
extern const struct cli_command cli_page_request_commands[];
extern const struct cli_command cli_notify_commands[];
extern const struct cli_command cli_log_commands[];
extern const struct cli_command cli_log_ops_commands[];
extern const struct cli_command cli_status_commands[];
extern const struct cli_command cli_audit_commands[];
extern const struct cli_command cli_sync_commands[];
extern const struct cli_command cli_import_commands[];
extern const struct cli_command cli_export_commands[];
extern const struct cli_command cli_doctor_commands[];
extern const struct cli_command cli_quarantine_commands[];
extern const struct cli_command cli_archive_commands[];
extern const struct cli_command cli_redact_commands[];
extern const struct cli_command cli_backup_commands[];

const struct cli_command *const cli_command_tables[] = {
    cli_init_commands,
    cli_prime_commands,
    cli_hook_commands,
    cli_mcp_commands,
    cli_completion_commands,
    cli_help_commands,
    cli_plan_commands,
    cli_work_commands,
    cli_land_commands,
    cli_diff_commands,
    cli_undo_commands,
    cli_clean_commands,
    cli_track_commands,
    cli_blame_commands,
    cli_view_commands,
    cli_watch_commands,
    cli_merge_driver_commands,
    cli_once_commands,
    cli_lock_commands,
    cli_coordinator_commands,
    cli_cluster_start_commands,
    cli_cluster_join_commands,
    cli_cluster_manage_commands,
    cli_cluster_keys_commands,
    cli_access_commands,
    cli_top_commands,
    cli_serve_commands,
    cli_page_request_commands,
    cli_notify_commands,
    cli_log_commands,
    cli_log_ops_commands,
    cli_status_commands,
    cli_audit_commands,
    cli_sync_commands,
    cli_import_commands,
    cli_export_commands,
    cli_doctor_commands,
    cli_quarantine_commands,
    cli_archive_commands,
    cli_redact_commands,
    cli_backup_commands,
    cli_share_commands,
    NULL,
};
