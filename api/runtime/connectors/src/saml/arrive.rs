//! Handles a user who returns from a SAML IdP.

use raft_store_core::{Freshness, Read as _, View};
use woad_identity::realm::Realm;
use woad_identity_sources::provider::{Departure, WrongAnswer};
use woad_identity_sources::saml::answer::Answer;
use woad_identity_sources::saml::{identifiers, institutes};

use crate::provider::{NotWelcome, Welcome, receive};
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// Checks that a verified response belongs to the request that this browser started, and stores the attributes that the
/// IdP asserts.
///
/// # Errors
/// See [`NotWelcome`].
pub async fn arrive(
    asker: &Asker<'_>,
    (remote, realm): (&Remote, &Realm),
    departure: &Departure,
    answer: &Answer,
) -> Result<Welcome, NotWelcome> {
    let (source, assertion) = (remote.source(), &answer.assertion);
    let welcome = async {
        answer.check(source, departure)?;
        let look = |view: &View<'_>| Ok((institutes::find(view, source, &assertion.issuer)?, view.now().0));
        let (institute, now_ms) = asker.view(Freshness::Local, look).await?;
        let (mut vouched, said) = identifiers::vouched(source, &institute.ok_or(WrongAnswer::Issuer)?, assertion)?;
        match asker.view(Freshness::Linearizable, |view| identifiers::choose(view, source, &vouched)).await? {
            Ok(account) => vouched.account = account,
            Err(people) => {
                asker
                    .transact(source, Mode::Write, |tx, _| identifiers::report(tx, source, &people, &asker.caller))
                    .await?;
                return Err(NotWelcome::Ambiguous);
            }
        }
        receive(asker, remote, realm, (vouched, said, departure.links), now_ms).await
    };
    remote.counted(Box::pin(welcome).await)
}
