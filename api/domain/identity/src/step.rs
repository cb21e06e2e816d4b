//! Combines several operations in one transaction, so that all of them take effect or none.

use raft_store_core::{Abort, Tx, TxDecision};

use crate::Decided;
use crate::domain_error::{DomainError, Refusal};

/// The failure of one operation in a transaction.
#[derive(Debug)]
pub enum NoStep {
    /// The store aborted the transaction. See [`Abort`].
    Abort(Abort),
    /// The domain rejected the operation.
    Refused(DomainError),
}

impl From<Abort> for NoStep {
    fn from(abort: Abort) -> Self {
        Self::Abort(abort)
    }
}

/// An error that stops a handler's transaction without writing anything. `E` is the protocol's error response.
#[derive(Debug)]
pub enum Stop<E> {
    /// The store aborted the transaction. See [`Abort`].
    Abort(Abort),
    /// The error response to return to the client.
    Answer(E),
}

impl<E> From<Abort> for Stop<E> {
    fn from(abort: Abort) -> Self {
        Self::Abort(abort)
    }
}

impl<E: From<DomainError>> From<NoStep> for Stop<E> {
    fn from(why: NoStep) -> Self {
        match why {
            NoStep::Abort(abort) => Self::Abort(abort),
            NoStep::Refused(refused) => Self::Answer(refused.into()),
        }
    }
}

/// The result of an operation that can be one step of a larger transaction.
pub trait Step<T> {
    /// Flattens the operation's result, so that it can be propagated with `?`.
    ///
    /// # Errors
    /// See [`NoStep`]. The transaction must not be committed after an error.
    fn step(self) -> Result<T, NoStep>;
}

impl<T, R: Refusal> Step<T> for Decided<T, R> {
    fn step(self) -> Result<T, NoStep> {
        let outcome = self.map_err(NoStep::Abort)?;
        outcome.into_inner().map_err(|refusal| NoStep::Refused(refusal.into()))
    }
}

/// Separates an error response for the client from a failure of the store.
///
/// # Errors
/// Inner error: the value of [`Stop::Answer`]. Outer error: see [`Abort`].
pub fn answered<T, E>(looked: Result<T, Stop<E>>) -> Result<Result<T, E>, Abort> {
    match looked {
        Ok(seen) => Ok(Ok(seen)),
        Err(Stop::Answer(answer)) => Ok(Err(answer)),
        Err(Stop::Abort(abort)) => Err(abort),
    }
}

/// Runs all steps in the transaction, and commits only if all of them succeed.
///
/// # Errors
/// Inner error: the value of [`Stop::Answer`]. Outer error: see [`Abort`].
pub fn all<T, E>(tx: &mut Tx<'_>, steps: impl FnOnce(&mut Tx<'_>) -> Result<T, Stop<E>>) -> Decided<T, E> {
    let answer = answered(steps(tx))?;
    Ok(if answer.is_ok() && tx.has_written() { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) })
}
