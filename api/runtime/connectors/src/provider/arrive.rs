//! Handles a user who returns from a provider with an authorization code.

use raft_store_core::{Freshness, Read as _, View};
use woad_identity::presented::Presented;
use woad_identity::realm::Realm;
use woad_identity_sources::provider::{
    self, Answered, Arrival, Departure, Reception, TokenFault, Vouched, WrongAnswer,
};
use woad_identity_sources::{Claims, NotAdmitted, Outcome, Said};

use crate::fault::Fault;
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// The outcome for a user who has authenticated at the provider.
pub enum Welcome {
    /// The upstream identity is linked to a local account, which is up to date.
    Known(Box<Vouched>),
    /// The upstream identity is not linked to any account, or is to be linked to the account that the user is signed in
    /// to.
    Stranger(Arrival),
}

/// The reason that a sign-in at an upstream provider failed.
#[derive(Debug, thiserror::Error)]
pub enum NotWelcome {
    /// The response does not belong to the request that this browser started.
    #[error(transparent)]
    Answer(#[from] WrongAnswer),
    /// The ID token is invalid.
    #[error(transparent)]
    Token(#[from] TokenFault),
    /// The provider's claims are insufficient.
    #[error(transparent)]
    Claims(#[from] NotAdmitted),
    /// The user does not meet the identity source's admission rule.
    #[error("the user does not meet the admission rule")]
    Rule,
    /// The user's directory or endpoint does not list them.
    #[error("the user's directory or endpoint does not list them")]
    NotListed,
    /// The user's identifiers at a SAML IdP belong to different accounts.
    #[error("the identifiers belong to different users: the audit log names the accounts")]
    Ambiguous,
    /// The provider or the store failed.
    #[error(transparent)]
    Fault(#[from] Fault),
}

/// Stores the attributes that a provider returned for a user, unless the user only wants to link the upstream identity.
pub(crate) async fn receive(
    asker: &Asker<'_>,
    remote: &Remote,
    realm: &Realm,
    (vouched, said, links): (Vouched, Said, bool),
    read_ms: u64,
) -> Result<Welcome, NotWelcome> {
    let (source, account) = (remote.source(), &vouched.account);
    let note_groups = |too_many| {
        asker.transact(source, Mode::Write, move |tx, _| {
            provider::note_missing_groups(tx, (source, account), too_many, &asker.caller)
        })
    };
    let mut person = match remote.mapping.person(&said) {
        Ok(person) => person,
        Err(why) => {
            if matches!(why, NotAdmitted::Overage(_)) {
                note_groups(true).await?;
            }
            return Err(why.into());
        }
    };
    let look = |view: &View<'_>| provider::reception(view, realm, source, (&person, account));
    let mut reception = if links { Reception::Stranger } else { asker.view(Freshness::Linearizable, look).await? };
    if reception == Reception::Linked && !asker.confirm_user(&source.realm, Presented::LinkedAccount(account)).await? {
        return Err(NotWelcome::NotListed);
    }
    if reception == Reception::Taken {
        if !remote.complete(&mut person).await? {
            return Err(NotWelcome::NotListed);
        }
        if let Outcome::LeftOut(why) = asker.write(source, (&person, Some(account)), true, read_ms).await?.outcome {
            tracing::info!(realm = %source.realm, manager = %source.id, reason = %why, "no account was created at a first sign-in");
            reception = Reception::Stranger;
        } else if remote.mapping.lacks_groups(&said) {
            note_groups(false).await?;
        }
    }
    match reception {
        _ if !person.active => Err(NotWelcome::Rule),
        Reception::Stranger => Ok(Welcome::Stranger(Arrival::new(source, &vouched, &person))),
        Reception::Linked | Reception::Taken => Ok(Welcome::Known(Box::new(vouched))),
    }
}

/// Redeems the code of a callback that has been [checked](Departure::check) against its login state, and stores the
/// attributes that the provider returns.
///
/// # Errors
/// See [`NotWelcome`].
pub async fn arrive(
    asker: &Asker<'_>,
    (remote, realm): (&Remote, &Realm),
    departure: &Departure,
    (answer, code): (Answered<'_>, &str),
) -> Result<Welcome, NotWelcome> {
    let welcome = async {
        let metadata = remote.metadata().await?;
        answer.fits(&metadata)?;
        let now_ms = asker.view(Freshness::Local, |view| Ok(view.now().0)).await?;
        let redirect_uri = provider::redirect_uri(realm, remote.source());
        let vouched = remote.redeem(&metadata, departure, (code, &redirect_uri), now_ms / 1000).await?;
        let said = Said { claims: Claims::of_json(&vouched.claims), ..Said::default() };
        receive(asker, remote, realm, (vouched, said, departure.links), now_ms).await
    };
    remote.counted(Box::pin(welcome).await)
}

impl Remote {
    /// Records the outcome of an upstream sign-in in the metrics.
    pub(crate) fn counted(&self, welcome: Result<Welcome, NotWelcome>) -> Result<Welcome, NotWelcome> {
        match &welcome {
            Ok(_) => self.count("sign_in", "done"),
            Err(NotWelcome::Fault(fault)) => self.failed("sign_in", fault),
            Err(_) => self.count("sign_in", "refused"),
        }
        welcome
    }
}
