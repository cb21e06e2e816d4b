//! Combines several operations in one transaction, so that all of them take effect or none.

use raft_store_core::{AbortError, Tx, TxDecision};

use crate::TxResult;
use crate::domain_error::{ClassifiedError, DomainError};

/// The failure of one operation in a transaction.
#[derive(Debug)]
pub enum OperationError {
    /// The store aborted the transaction. See [`AbortError`].
    Abort(AbortError),
    /// The domain rejected the operation.
    Rejected(DomainError),
}

impl From<AbortError> for OperationError {
    fn from(abort: AbortError) -> Self {
        Self::Abort(abort)
    }
}

/// An error that stops a handler's transaction without writing anything. `E` is the protocol's error response.
#[derive(Debug)]
pub enum HandlerError<E> {
    /// The store aborted the transaction. See [`AbortError`].
    Abort(AbortError),
    /// The error response to return to the client.
    Response(E),
}

impl<E> From<AbortError> for HandlerError<E> {
    fn from(abort: AbortError) -> Self {
        Self::Abort(abort)
    }
}

impl<E: From<DomainError>> From<OperationError> for HandlerError<E> {
    fn from(error: OperationError) -> Self {
        match error {
            OperationError::Abort(abort) => Self::Abort(abort),
            OperationError::Rejected(rejection) => Self::Response(rejection.into()),
        }
    }
}

/// The result of an operation that can be one step of a larger transaction.
pub trait TransactionStep<T> {
    /// Flattens the operation's result, so that it can be propagated with `?`.
    ///
    /// # Errors
    /// See [`OperationError`]. The transaction must not be committed after an error.
    fn into_result(self) -> Result<T, OperationError>;
}

impl<T, R: ClassifiedError> TransactionStep<T> for TxResult<T, R> {
    fn into_result(self) -> Result<T, OperationError> {
        let outcome = self.map_err(OperationError::Abort)?;
        outcome.into_inner().map_err(|error| OperationError::Rejected(error.into()))
    }
}

/// Separates an error response for the client from a failure of the store.
///
/// # Errors
/// Inner error: the value of [`HandlerError::Response`]. Outer error: see [`AbortError`].
pub fn split_abort<T, E>(result: Result<T, HandlerError<E>>) -> Result<Result<T, E>, AbortError> {
    match result {
        Ok(value) => Ok(Ok(value)),
        Err(HandlerError::Response(response)) => Ok(Err(response)),
        Err(HandlerError::Abort(abort)) => Err(abort),
    }
}

/// Runs all steps in the transaction, and commits only if all of them succeed.
///
/// # Errors
/// Inner error: the value of [`HandlerError::Response`]. Outer error: see [`AbortError`].
pub fn run_all<T, E>(tx: &mut Tx<'_>, steps: impl FnOnce(&mut Tx<'_>) -> Result<T, HandlerError<E>>) -> TxResult<T, E> {
    let result = split_abort(steps(tx))?;
    Ok(if result.is_ok() && tx.has_written() { TxDecision::Commit(result) } else { TxDecision::NoWrite(result) })
}
