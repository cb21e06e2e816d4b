//! System tests of a cluster's guarantees while its processes are stopped, replaced or partitioned. They complement the
//! scenarios of the chaos tests (`tests/chaos`), such as killed nodes and rolling restarts.

mod cluster_health;
mod cluster_time;
mod cluster_verify;
mod deleted_group;
mod disabled_client;
mod disk;
mod distant_replica;
mod durability;
mod fixture;
mod late_learner;
mod late_reader;
mod lost_quorum;
mod outbox;
mod paused_leader;
mod read_replica;
mod rebuilt_follower;
mod removed_node;
mod replaced_node;
mod rolled_back_data;
mod session_failover;
mod stalled_membership;
