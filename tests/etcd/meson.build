# Tests of etcd.
