//! Demo step: a revocation on one node takes effect on the others as soon as it is acknowledged.

use std::sync::Arc;

use super::Credentials;
use crate::demo::fault::Fault;
use crate::demo::oauth::{self, Revoked};
use crate::demo::report::Report;
use crate::demo::site::Site;

/// A token that was active on every node and has since been revoked.
pub(super) struct DeadToken(pub(super) String);

/// Issues a token on the first of these nodes and revokes it on the last.
pub(super) async fn run(sites: &[Arc<Site>], credentials: &Credentials, report: &Report) -> Result<DeadToken, Fault> {
    let (Some(begins), Some(ends)) = (sites.first(), sites.last()) else {
        return Err(Fault::NotHeld("no node is left".to_owned()));
    };
    let fresh = oauth::token(begins, credentials).await?;
    report.exchange(begins, "POST /token", "a token", fresh.took);
    for site in sites {
        let active = oauth::active(site, credentials, &fresh.value).await?;
        if !active.value {
            return Err(Fault::NotHeld(format!("node {} reports a new token as inactive", site.number)));
        }
        report.exchange(site, "POST /introspect", "active", active.took);
    }
    let revoked = oauth::revoke(ends, credentials, &fresh.value).await?;
    if let Revoked::NotNow(why) = revoked.value {
        return Err(Fault::NotHeld(format!("node {} did not acknowledge the revocation: {why}", ends.number)));
    }
    report.exchange(ends, "POST /revoke", "200, stored durably by a quorum", revoked.took);
    for site in sites {
        inactive(site, credentials, &fresh.value, report).await?;
    }
    Ok(DeadToken(fresh.value))
}

/// Fails unless a node reports a token as inactive on the first request.
pub(super) async fn inactive(
    site: &Site,
    credentials: &Credentials,
    token: &str,
    report: &Report,
) -> Result<(), Fault> {
    let active = oauth::active(site, credentials, token).await?;
    if active.value {
        return Err(Fault::NotHeld(format!("node {} reports a revoked token as active", site.number)));
    }
    report.exchange(site, "POST /introspect", "inactive", active.took);
    Ok(())
}
