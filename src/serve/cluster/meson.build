cluster_sources = files(
  'admission.c',
  'certificates.c',
  'cluster_advice.c',
  'cluster_supervisor.c',
  'cluster_loop.c',
  'cluster_status.c',
  'machine_reports.c',
  'forwarder.c',
  'leader_duties.c',
  'ledger_threads.c',
  'member_data.c',
  'member_process.c',
)
