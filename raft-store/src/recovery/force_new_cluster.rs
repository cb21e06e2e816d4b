//! Turns the surviving node into a new cluster with one atomic write.

use openraft::EntryPayload;
use raft_store_core::apply::decode;
use raft_store_core::kv::Batch;
use raft_store_core::{Revision, Timestamp};

use super::new_cluster::{Anew, Founder, NewCluster};
use super::survey::Held;
use super::{RecoverError, Steps, Survivor, first_index, settle};
use crate::cluster::leave_only;
use crate::machine::load_progress;
use crate::node::Options;
use crate::trust::{RecoveryBundle, cluster_record, earlier_keys, keyring};
use crate::types::Entry;

/// Applies every entry in the log, whether or not it was known to be committed. A client may have been told that its
/// write succeeded, so that write must be kept; a write that was never acknowledged may be kept as well.
fn adopt(tail: &[Entry], new: &mut NewCluster<'_>) -> Result<(), RecoverError> {
    for entry in tail {
        let index = entry.log_id.index;
        // An entry that cannot be decoded has no effect, as on a running node.
        let decoded = match &entry.payload {
            EntryPayload::Normal(proposal) => decode(&proposal.0),
            _ => None,
        };
        if let Some(decoded) = decoded {
            new.apply(index, &decoded)?;
        } else {
            new.progress.position.applied = Revision(index);
            let write = new.progress.position.write();
            new.tail.add(Batch { writes: vec![write] });
        }
    }
    Ok(())
}

/// Turns this surviving node into a new single-node cluster. `confirmed` is the old cluster's ID as the operator
/// entered it. Returns the survey of the survivor, and the new cluster's recovery bundle.
///
/// After a crash before the atomic write, the data directory still belongs to the old member. After a later crash it
/// belongs to the new one, and the next start, or another call of this function, completes the recovery.
///
/// # Errors
/// See [`RecoverError`]. The data directory then still belongs to the old member.
pub async fn recover(
    options: Options,
    confirmed: &str,
    domain: Steps<'_>,
) -> Result<(Survivor, RecoveryBundle), RecoverError> {
    let held = Held::open(options).await?;
    let made = force_new_cluster(&held, confirmed, domain).await;
    let options = held.options.clone();
    held.close();
    let made = made?;
    // The new cluster exists from here on, so its bundle must reach the operator even if this fails.
    if let Err(error) = settle::finish_interrupted(&options) {
        tracing::error!(%error, "failed to move the new cluster's files into place; the node's next start does that");
    }
    tracing::warn!(from = %made.0.cluster, to = %made.1.cluster, node = made.0.node, "recovered from a lost quorum");
    Ok(made)
}

async fn force_new_cluster(
    held: &Held,
    confirmed: &str,
    domain: Steps<'_>,
) -> Result<(Survivor, RecoveryBundle), RecoverError> {
    let found = held.look_around().await?;
    if found.quorum {
        let answering = 1 + found.others.iter().filter(|voter| voter.answers).count();
        return Err(RecoverError::Quorum { answering, voters: held.membership.voter_ids().count() });
    }
    if confirmed != found.cluster {
        return Err(RecoverError::NotConfirmed(confirmed.to_owned()));
    }
    let cluster_key = held.sealer.cluster_key().ok_or(RecoverError::Sealed)?;
    let anew = Anew::of(&held.env, &held.options, held.node)?;
    let folder = settle::Aside::of(&held.options.data_dir);
    folder.write(held.node, anew.id, &anew.identity, anew.authority.certificate())?;

    let shared = &held.machine.0;
    let kv = shared.view()?;
    let incarnation = held.incarnation() + 1;
    let founder = Founder { env: &held.env, options: &held.options, sealer: &held.sealer, node: held.node };
    let mut new = NewCluster::on(founder, &kv, load_progress(&kv)?, first_index(incarnation, held.env.wall_ms()));
    adopt(&held.tail, &mut new)?;
    let address = held.options.peer_advertise.clone();
    let next_data_key = keyring::next_number(&new.view()?)?;
    new.step(&|tx| {
        leave_only(tx, held.node, &address)?;
        let of = cluster_record::PreviousCluster {
            from: &found.cluster,
            incarnation,
            last: (found.last_term, found.last_index),
            key: &cluster_key,
            next_data_key,
        };
        cluster_record::begin_again(tx, anew.id, &anew.authority, &of)
    })?;
    let steps = domain(&new.view()?)?;
    for step in &steps {
        new.step(&**step)?;
    }
    let earlier = earlier_keys::all(&new.view()?)?;
    let term = held.vote.map_or(0, |vote| vote.leader_id.term).max(held.last.leader_id.term) + 1;
    let begun = new.end(anew.id, term)?;
    // The atomic write: state, log, vote and owner change together.
    held.database.begin_new_log(&kv, begun.state, &begun.meta)?;
    let created = Timestamp(u64::try_from(held.env.wall_ms()).unwrap_or_default());
    let cluster_key = (*cluster_key).clone();
    Ok((found, RecoveryBundle { cluster: anew.id, created, cluster_key, earlier, ca: anew.authority }))
}
