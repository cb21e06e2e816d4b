//! Turns the surviving node into a new cluster with one atomic write.

use openraft::EntryPayload;
use raft_store_core::apply::decode;
use raft_store_core::kv::Batch;
use raft_store_core::{Revision, Timestamp};

use super::new_cluster::{FoundingNode, NewClusterBuilder, NewClusterCredentials};
use super::survey::SurvivorData;
use super::{RecoveryError, RecoveryStepsFn, SurvivorReport, first_log_index, staged_files};
use crate::cluster::remove_all_except;
use crate::machine::load_progress;
use crate::node::NodeOptions;
use crate::trust::{RecoveryBundle, cluster_record, earlier_keys, keyring};
use crate::types::Entry;

/// Applies every entry in the log, whether or not it was known to be committed. A client may have been told that its
/// write succeeded, so that write must be kept; a write that was never acknowledged may be kept as well.
fn apply_log_tail(tail: &[Entry], new_cluster: &mut NewClusterBuilder<'_>) -> Result<(), RecoveryError> {
    for entry in tail {
        let index = entry.log_id.index;
        // An entry that cannot be decoded has no effect, as on a running node.
        let decoded = match &entry.payload {
            EntryPayload::Normal(proposal) => decode(&proposal.0),
            _ => None,
        };
        if let Some(decoded) = decoded {
            new_cluster.apply(index, &decoded)?;
        } else {
            new_cluster.progress.position.applied = Revision(index);
            let write = new_cluster.progress.position.to_write_op();
            new_cluster.overlay.add(Batch { writes: vec![write] });
        }
    }
    Ok(())
}

/// Turns this surviving node into a new single-node cluster. `confirmed_id` is the old cluster's ID as the operator
/// entered it. Returns the survey of the survivor, and the new cluster's recovery bundle.
///
/// After a crash before the atomic write, the data directory still belongs to the old member. After a later crash it
/// belongs to the new one, and the next start, or another call of this function, completes the recovery.
///
/// # Errors
/// See [`RecoveryError`]. The data directory then still belongs to the old member.
pub async fn recover(
    options: NodeOptions,
    confirmed_id: &str,
    domain_steps: RecoveryStepsFn<'_>,
) -> Result<(SurvivorReport, RecoveryBundle), RecoveryError> {
    let survivor_data = SurvivorData::open(options).await?;
    let result = force_new_cluster(&survivor_data, confirmed_id, domain_steps).await;
    let options = survivor_data.options.clone();
    survivor_data.close();
    let result = result?;
    // The new cluster exists from here on, so its bundle must reach the operator even if this fails.
    if let Err(error) = staged_files::finish_interrupted(&options) {
        tracing::error!(%error, "failed to move the new cluster's files into place; the node's next start does that");
    }
    tracing::warn!(from = %result.0.cluster, to = %result.1.cluster, node = result.0.node, "recovered from a lost quorum");
    Ok(result)
}

async fn force_new_cluster(
    survivor_data: &SurvivorData,
    confirmed_id: &str,
    domain_steps: RecoveryStepsFn<'_>,
) -> Result<(SurvivorReport, RecoveryBundle), RecoveryError> {
    let survivor = survivor_data.survey_voters().await?;
    if survivor.has_quorum {
        let reachable = 1 + survivor.other_voters.iter().filter(|voter| voter.reachable).count();
        return Err(RecoveryError::QuorumAvailable { reachable, voters: survivor_data.membership.voter_ids().count() });
    }
    if confirmed_id != survivor.cluster {
        return Err(RecoveryError::NotConfirmed(confirmed_id.to_owned()));
    }
    let cluster_key = survivor_data.sealer.cluster_key().ok_or(RecoveryError::Sealed)?;
    let credentials = NewClusterCredentials::generate(&survivor_data.env, &survivor_data.options, survivor_data.node)?;
    let staging = staged_files::StagedFiles::in_data_dir(&survivor_data.options.data_dir);
    staging.write(survivor_data.node, credentials.id, &credentials.identity, credentials.ca.certificate())?;

    let shared = &survivor_data.machine.0;
    let kv = shared.view()?;
    let incarnation = survivor_data.incarnation() + 1;
    let founder = FoundingNode {
        env: &survivor_data.env,
        options: &survivor_data.options,
        sealer: &survivor_data.sealer,
        node: survivor_data.node,
    };
    let mut new_cluster = NewClusterBuilder::new(
        founder,
        &kv,
        load_progress(&kv)?,
        first_log_index(incarnation, survivor_data.env.wall_ms()),
    );
    apply_log_tail(&survivor_data.unapplied_entries, &mut new_cluster)?;
    let address = survivor_data.options.peer_advertise.clone();
    let next_data_key = keyring::next_key_id(&new_cluster.view()?)?;
    new_cluster.run_step(&|tx| {
        remove_all_except(tx, survivor_data.node, &address)?;
        let previous = cluster_record::PreviousCluster {
            cluster_id: &survivor.cluster,
            incarnation,
            last_log_id: (survivor.last_term, survivor.last_index),
            cluster_key: &cluster_key,
            next_data_key,
        };
        cluster_record::reinitialise(tx, credentials.id, &credentials.ca, &previous)
    })?;
    let steps = domain_steps(&new_cluster.view()?)?;
    for step in &steps {
        new_cluster.run_step(&**step)?;
    }
    let earlier = earlier_keys::list(&new_cluster.view()?)?;
    let term =
        survivor_data.vote.map_or(0, |vote| vote.leader_id.term).max(survivor_data.last_log_id.leader_id.term) + 1;
    let changes = new_cluster.finish(credentials.id, term)?;
    // The atomic write: state, log, vote and owner change together.
    survivor_data.database.begin_new_log(&kv, changes.state, &changes.meta)?;
    let created_at = Timestamp(u64::try_from(survivor_data.env.wall_ms()).unwrap_or_default());
    let cluster_key = (*cluster_key).clone();
    Ok((
        survivor,
        RecoveryBundle { cluster: credentials.id, created_at, cluster_key, earlier_keys: earlier, ca: credentials.ca },
    ))
}
