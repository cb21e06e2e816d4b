//! The rules of the tables whose records depend on revisions, or must be unique in the cluster.
//!
//! A record that a marker or a restore has invalidated is not exported: with its new revision, it would be valid again.

use raft_store_core::{AbortError, Revision, View};

use super::rule::TransferRule;
use crate::authentication::password_reset_link::OneTimeLinks;
use crate::authentication::trusted_device::{self, TrustedDeviceList, TrustedDevices};
use crate::clients::client::{self, Client, Clients};
use crate::events::outbox::{self, Outbox};
use crate::events::subscription::{DeliveryCursor, DeliveryCursors};
use crate::ids::{RealmId, VoName};
use crate::lifecycle::certificate_request::CertificateRequests;
use crate::lifecycle::invitation::Invitations;
use crate::lifecycle::invitation::link::InvitationLinks;
use crate::protocols::oauth::refresh::RefreshFamilies;
use crate::protocols::voms::{AllVos, MAX_VOS, Vo, VoByName, VoByPort, Vos};
use crate::restore::{is_pre_restore, is_revision_retained};
use crate::tokens::consent::Consents;
use crate::tokens::grant;
use crate::users::identity_source::{self, ScimKeys};
use crate::users::user::stored_proxy::{self, StoredProxies, StoredProxyList};
use crate::users::user::{self, is_revoked_since};

/// The revision of a client's last status change revokes access tokens, which all end, and the grants that are omitted.
pub(crate) const CLIENTS: TransferRule<Clients> = TransferRule {
    export: |_, stored| Ok(Some(Client { status_changed_revision: 0, ..stored.row })),
    find_conflict: |view, key, row| client::find_host_conflict(view, key, row),
    ..TransferRule::COPY
};

pub(crate) const REFRESH_FAMILIES: TransferRule<RefreshFamilies> = TransferRule {
    export: |states, stored| {
        let is_revoked = grant::is_revoked(states.restored, &stored.key.0, stored.row.grant()?)?;
        Ok((!is_revoked).then_some(stored.row))
    },
    rebase: |row, revision| row.grant.iter_mut().for_each(|grant| grant.created_revision = revision.0),
    ..TransferRule::COPY
};

pub(crate) const CONSENTS: TransferRule<Consents> = TransferRule {
    export: |states, mut stored| {
        let (realm, user, client) = &stored.key;
        if let Some(exchange) = &stored.row.exchange
            && grant::is_revoked(states.restored, realm, &exchange.to_grant(*user, client))?
        {
            stored.row.exchange = None;
        }
        Ok(Some(stored.row).filter(|row| row.exchange.is_some() || !row.approvals.is_empty()))
    },
    rebase: |row, revision| row.exchange.iter_mut().for_each(|exchange| exchange.created_revision = revision.0),
    ..TransferRule::COPY
};

pub(crate) const ONE_TIME_LINKS: TransferRule<OneTimeLinks> = TransferRule {
    export: |states, stored| {
        let created = Revision(stored.row.created_revision);
        let is_valid = is_revision_retained(states.restored, created)?
            && !is_revoked_since(states.restored, &(stored.key.0, stored.row.user()?), created)?;
        Ok(is_valid.then_some(stored.row))
    },
    rebase: |row, revision| row.created_revision = revision.0,
    ..TransferRule::COPY
};

pub(crate) const INVITATIONS: TransferRule<Invitations> = TransferRule {
    export: |states, stored| {
        Ok(is_revision_retained(states.restored, Revision(stored.row.created_revision))?.then_some(stored.row))
    },
    rebase: |row, revision| row.created_revision = revision.0,
    ..TransferRule::COPY
};

pub(crate) const INVITATION_LINKS: TransferRule<InvitationLinks> = TransferRule {
    export: |states, stored| {
        Ok((!is_pre_restore(states.restored, Revision(stored.row.created_revision))?).then_some(stored.row))
    },
    rebase: |row, revision| row.created_revision = revision.0,
    ..TransferRule::COPY
};

pub(crate) const CERTIFICATE_REQUESTS: TransferRule<CertificateRequests> = TransferRule {
    export: |states, stored| {
        let is_revoked = is_revoked_since(states.restored, &(stored.key.0, stored.row.user()?), stored.revision)?;
        Ok((!is_revoked).then_some(stored.row))
    },
    ..TransferRule::COPY
};

pub(crate) const SCIM_KEYS: TransferRule<ScimKeys> = TransferRule {
    export: |states, stored| Ok(identity_source::is_key_valid(states.restored, &stored)?.then_some(stored.row)),
    ..TransferRule::COPY
};

pub(crate) const TRUSTED_DEVICES: TransferRule<TrustedDevices> = TransferRule {
    export: |states, stored| {
        let devices = trusted_device::list(states.restored, &stored.key)?;
        Ok((!devices.is_empty()).then_some(TrustedDeviceList { devices }))
    },
    ..TransferRule::COPY
};

pub(crate) const STORED_PROXIES: TransferRule<StoredProxies> = TransferRule {
    export: |states, stored| {
        let Some(owner) = user::get(states.restored, &stored.key.0, stored.key.1)? else { return Ok(None) };
        let proxies = stored_proxy::load_usable(states.restored, &owner)?;
        Ok((!proxies.is_empty()).then_some(StoredProxyList { proxies }))
    },
    rebase: |row, revision| row.proxies.iter_mut().for_each(|proxy| proxy.created_revision = revision.0),
    ..TransferRule::COPY
};

pub(crate) const OUTBOX: TransferRule<Outbox> = TransferRule {
    export: |states, stored| outbox::hold_if_possibly_sent(states.restored, stored).map(Some),
    ..TransferRule::COPY
};

/// The audit log is not rolled back, so a subscription continues after the last event that it has received.
pub(crate) const DELIVERY_CURSORS: TransferRule<DeliveryCursors> = TransferRule {
    export: |states, stored| {
        let cursor = DeliveryCursor { reconcile_revision: 0, ..stored.row };
        if !is_pre_restore(states.restored, stored.revision)? {
            return Ok(Some(cursor));
        }
        let latest = match states.last.get::<DeliveryCursors>(&stored.key)? {
            Some(latest) => latest.row,
            None => DeliveryCursor { position: states.last_event(&stored.key.0)?, ..DeliveryCursor::default() },
        };
        let DeliveryCursor { position, rejection_streak, reordered_position, .. } = latest;
        let cursor = DeliveryCursor { position, rejection_streak, reordered_position, ..cursor };
        Ok(Some(DeliveryCursor { disabled: true, reconciled_ms: 0, ..cursor }))
    },
    ..TransferRule::COPY
};

pub(crate) const VOS: TransferRule<Vos> = TransferRule { find_conflict: find_vo_conflict, ..TransferRule::COPY };

fn find_vo_conflict(
    view: &View<'_>,
    (realm, name): &(RealmId, VoName),
    row: &Vo,
) -> Result<Option<String>, AbortError> {
    if view.all::<AllVos>(&())?.iter().filter(|other| (&other.key.0, &other.key.1) != (realm, name)).count() >= MAX_VOS
    {
        return Ok(Some(format!("the cluster has {MAX_VOS} VOs, which is the limit")));
    }
    let holders = [view.find::<VoByName>(name)?, view.find::<VoByPort>(&row.port)?];
    Ok(holders.into_iter().flatten().find(|holder| holder.key.0 != *realm).map(|holder| {
        let (other_realm, other) = holder.key;
        format!("the VO {name} on port {} has the name or port of the VO {other} in the realm {other_realm}", row.port)
    }))
}
