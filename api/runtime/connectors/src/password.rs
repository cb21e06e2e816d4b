//! Verifies the password of a sign-in attempt, either locally or at an identity source.

use std::sync::Arc;

use raft_store_core::{Abort, Freshness, Read as _, TxDecision, View};
use woad_http::Turn;
use woad_identity::RealmId;
use woad_identity::presented::Presented;
use woad_identity::signin::{self, Attempt, Checker, Proof};
use woad_identity_sources::{Kind, Person, Source, setting, vouch};
use zeroize::Zeroizing;

use crate::fault::Fault;
use crate::ldap::{self, Looked, Wanted};
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// Returns the identity sources that may know the user of an attempt, each with the key to look up.
fn candidates(
    asker: &Asker<'_>,
    view: &View<'_>,
    (realm, login): (&RealmId, &str),
    checker: Checker<'_>,
) -> Result<Vec<(Arc<Remote>, Wanted)>, Abort> {
    let all = Remote::enabled(asker.services, view, realm, |source| source.kind.checks_passwords())?;
    if let Checker::Manager(id, user) = checker {
        let Some(remote) = all.into_iter().find(|remote| remote.source().id == *id) else { return Ok(Vec::new()) };
        let managed = remote.source().person(view, user)?.and_then(|person| person.row.managed);
        let wanted = managed.map(|managed| Wanted::known(remote.source(), &managed));
        return Ok(wanted.map(|wanted| (remote, wanted)).into_iter().collect());
    }
    // A user whose name is already taken here signs in with the source's ID as a suffix.
    let suffixed =
        |source: &Source| login.strip_suffix(source.id.as_str())?.strip_suffix('@').filter(|name| !name.contains('@'));
    let named =
        all.iter().find_map(|remote| Some((Arc::clone(remote), Wanted::Login(suffixed(remote.source())?.to_owned()))));
    Ok(match named {
        Some(named) => vec![named],
        None => all.into_iter().map(|remote| (remote, Wanted::Login(login.to_owned()))).collect(),
    })
}

/// An identity source's verdict on a user name and password.
enum Verdict {
    Unknown,
    Wrong,
    Right(Box<Person>),
}

async fn ask(
    remote: &Arc<Remote>,
    wanted: Wanted,
    password: &Zeroizing<String>,
    now_ms: u64,
) -> Result<Verdict, Fault> {
    if let (Kind::Endpoint, Wanted::Login(login)) = (remote.source().kind, &wanted) {
        return Ok(remote
            .by_password(login, password)
            .await?
            .map_or(Verdict::Unknown, |person| Verdict::Right(Box::new(person))));
    }
    Ok(match ldap::look_up(remote, wanted, Some(password.clone()), now_ms).await? {
        Looked::Nobody => Verdict::Unknown,
        Looked::WrongPassword => Verdict::Wrong,
        Looked::Found(said) => {
            let mut person = remote.mapping.person(&said).map_err(|why| Fault::Answer(why.to_string()))?;
            if remote.complete(&mut person).await? { Verdict::Right(Box::new(person)) } else { Verdict::Wrong }
        }
    })
}

/// Queries the identity sources in turn until one knows the user name. Returns whether the password is correct.
async fn elsewhere(
    asker: &Asker<'_>,
    (realm, login): (&RealmId, &str),
    attempt: &mut Attempt,
    password: &Zeroizing<String>,
) -> Result<bool, Fault> {
    let checker = attempt.checker();
    let look = |view: &View<'_>| Ok((candidates(asker, view, (realm, login), checker)?, view.now().0));
    // A transaction has counted the attempt, so this node has applied everything that came before it.
    let (candidates, now_ms) = asker.view(Freshness::Local, look).await?;
    let mut failure = None;
    for (remote, wanted) in candidates {
        let verdict =
            ask(&remote, wanted, password, now_ms).await.inspect_err(|fault| remote.failed("password", fault));
        let person = match verdict {
            Ok(Verdict::Right(person)) => person,
            Ok(Verdict::Wrong) => {
                remote.count("password", "refused");
                return Ok(false);
            }
            Ok(Verdict::Unknown) => {
                remote.count("password", "refused");
                if let Checker::Manager(_, user) = attempt.checker() {
                    // Stops the user's sessions if they have left the source. The sign-in fails whatever the result.
                    let _ = asker.confirm_user(realm, Presented::Password(user)).await;
                }
                // The endpoint has checked the password, so the attempt is counted even if other sources are down.
                if remote.source().kind == Kind::Endpoint {
                    failure = Some(None);
                }
                continue;
            }
            Err(fault) => {
                failure.get_or_insert(Some(fault));
                continue;
            }
        };
        remote.count("password", "done");
        return admit(asker, &remote, (&person, now_ms), attempt).await;
    }
    failure.flatten().map_or(Ok(false), Err)
}

/// Stores the attributes of a user whose password the source has accepted, and returns whether the user has an account.
async fn admit(
    asker: &Asker<'_>,
    remote: &Remote,
    (person, read_ms): (&Person, u64),
    attempt: &mut Attempt,
) -> Result<bool, Fault> {
    let source = remote.source();
    let taken = asker.write(source, (person, None), true, read_ms).await?;
    let Some(user) = taken.user.filter(|_| person.active) else {
        let (manager, detail) = (&source.id, format!("{:?}", taken.outcome));
        tracing::info!(realm = %source.realm, %manager, detail, "the password is correct, but the user is not allowed to sign in");
        return Ok(false);
    };
    if source.millis(setting::KEEP_FOR) != 0 {
        let note = asker.transact(source, Mode::Write, |tx, _| {
            source.person(tx, user)?.map(|it| vouch(tx, source, it)).transpose()
        });
        note.await?;
    }
    remote.answers.note(user, read_ms);
    attempt.is_of(&source.id, user);
    Ok(true)
}

/// Verifies the password of an attempt that was counted for this login, and releases `turn`. If a directory knows the
/// user name, an account is created for the user as a side effect.
///
/// # Errors
/// When the password could not be verified. The attempt is then no longer counted, so that an outage locks no user out.
pub async fn prove(
    asker: &Asker<'_>,
    (realm, login): (&RealmId, &str),
    (attempt, turn): (&mut Attempt, Turn),
    password: Zeroizing<String>,
) -> Result<Proof, Fault> {
    // Always compute a hash, so that directories cannot be queried faster than local passwords are checked.
    let proof = asker.services.prove::<Fault>(&asker.request, attempt, password.clone()).await?;
    drop(turn);
    let checked = if attempt.checker() == Checker::Hash {
        // Users of a provider with an endpoint may have a local password.
        let Some(user) = attempt.user().filter(|_| proof.verified) else { return Ok(proof) };
        let is_listed = asker.confirm_user(realm, Presented::Password(user)).await;
        is_listed.map(|verified| if verified { proof } else { Proof { verified, rehash: None } })
    } else if password.is_empty() || password.contains('\0') {
        // A directory treats an empty password as an anonymous bind (RFC 4513 §5.1.2). Some read a password only up to
        // a NUL byte.
        Ok(Proof { verified: false, rehash: None })
    } else {
        let verified = Box::pin(elsewhere(asker, (realm, login), attempt, &password)).await;
        verified.map(|verified| Proof { verified, rehash: None })
    };
    if checked.is_err() {
        asker
            .services
            .store
            .transact(&asker.request, |tx| signin::withdraw(tx, attempt).map(TxDecision::Commit))
            .await?;
    }
    checked
}
