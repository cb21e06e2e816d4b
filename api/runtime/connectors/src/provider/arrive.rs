//! What becomes of somebody who comes back from a provider with a code.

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

/// Somebody who has proved an account at the provider.
pub enum Welcome {
    /// It is linked to an account here, which is up to date.
    Known(Box<Vouched>),
    /// It is linked to none, or is to be linked to the account that they are signed in to.
    Stranger(Arrival),
}

/// Why somebody gets no further.
#[derive(Debug, thiserror::Error)]
pub enum NotWelcome {
    /// The answer is not the one that this browser went for.
    #[error(transparent)]
    Answer(#[from] WrongAnswer),
    /// The ID token proves nothing.
    #[error(transparent)]
    Token(#[from] TokenFault),
    /// What the provider says is not enough.
    #[error(transparent)]
    Claims(#[from] NotAdmitted),
    /// They don't meet the manager's rule of who may come in.
    #[error("the rule of who may come in is not met")]
    Rule,
    /// Their directory or endpoint does not list them.
    #[error("the user's directory or endpoint does not list them")]
    NotListed,
    /// Their identifiers at an institute are those of different people.
    #[error("the identifiers lead to different people: the audit log names the accounts")]
    Ambiguous,
    /// The provider, or our own store, failed.
    #[error(transparent)]
    Fault(#[from] Fault),
}

/// Writes what a provider says of somebody, unless they only want to link their account there.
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
            tracing::info!(realm = %source.realm, manager = %source.id, reason = %why, "no account is made at a first sign-in");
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

/// Redeems the code of an answer that its departure has [checked](Departure::check), and writes what the provider says.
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
    /// Counts how a sign-in there went.
    pub(crate) fn counted(&self, welcome: Result<Welcome, NotWelcome>) -> Result<Welcome, NotWelcome> {
        match &welcome {
            Ok(_) => self.count("sign_in", "done"),
            Err(NotWelcome::Fault(fault)) => self.failed("sign_in", fault),
            Err(_) => self.count("sign_in", "refused"),
        }
        welcome
    }
}
