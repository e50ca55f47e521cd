/* command_tables.c - the tables of plain commands. A new cmd_*.c file adds its table here. */
#include "cli/commands.h"

extern const struct cli_command cli_init_commands[];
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

const struct cli_command_table cli_command_tables[] = {
    {SUBJECT_START, cli_init_commands},
    {SUBJECT_START, cli_prime_commands},
    {SUBJECT_START, cli_hook_commands},
    {SUBJECT_START, cli_mcp_commands},
    {SUBJECT_START, cli_completion_commands},
    {SUBJECT_START, cli_help_commands},
    {SUBJECT_TASKS, cli_plan_commands},
    {SUBJECT_TASKS, cli_work_commands},
    {SUBJECT_TASKS, cli_land_commands},
    {SUBJECT_TASKS, cli_diff_commands},
    {SUBJECT_TASKS, cli_undo_commands},
    {SUBJECT_FILES, cli_track_commands},
    {SUBJECT_FILES, cli_blame_commands},
    {SUBJECT_FILES, cli_view_commands},
    {SUBJECT_FILES, cli_watch_commands},
    {SUBJECT_FILES, cli_merge_driver_commands},
    {SUBJECT_LEDGER, cli_once_commands},
    {SUBJECT_LEDGER, cli_lock_commands},
    {SUBJECT_LEDGER, cli_coordinator_commands},
    {SUBJECT_MACHINES, cli_cluster_start_commands},
    {SUBJECT_MACHINES, cli_cluster_join_commands},
    {SUBJECT_MACHINES, cli_cluster_manage_commands},
    {SUBJECT_MACHINES, cli_cluster_keys_commands},
    {SUBJECT_MACHINES, cli_access_commands},
    {SUBJECT_OPERATOR, cli_top_commands},
    {SUBJECT_OPERATOR, cli_serve_commands},
    {SUBJECT_OPERATOR, cli_page_request_commands},
    {SUBJECT_OPERATOR, cli_notify_commands},
    {SUBJECT_OPERATOR, cli_log_commands},
    {SUBJECT_OPERATOR, cli_log_ops_commands},
    {SUBJECT_OPERATOR, cli_status_commands},
    {SUBJECT_OPERATOR, cli_audit_commands},
    {SUBJECT_REPAIR, cli_sync_commands},
    {SUBJECT_REPAIR, cli_import_commands},
    {SUBJECT_REPAIR, cli_export_commands},
    {SUBJECT_REPAIR, cli_doctor_commands},
    {SUBJECT_REPAIR, cli_quarantine_commands},
    {SUBJECT_STORAGE, cli_archive_commands},
    {SUBJECT_STORAGE, cli_redact_commands},
    {SUBJECT_STORAGE, cli_backup_commands},
    {SUBJECT_COUNT, NULL},
};
