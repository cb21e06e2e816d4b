//! Streaming decryption.

use std::io::{self, BufRead, Read};

use aws_lc_rs::aead::{Aad, LessSafeKey};

use super::{AgeError, CHUNK, Identity, TAG, chunk_nonce, header, payload_cipher};

/// Reads the plaintext of an age file. It returns only authenticated bytes, and reports end of file only after the
/// file's last chunk.
pub(crate) struct Decryptor<R> {
    from: R,
    key: LessSafeKey,
    /// The number of chunks read so far.
    counter: u64,
    sealed: Vec<u8>,
    plain: Vec<u8>,
    /// The number of bytes of `plain` already returned.
    given: usize,
    state: State,
}

#[derive(Clone, Copy)]
enum State {
    Reading,
    Ended,
    /// Further reads return the same error.
    Failed(AgeError),
}

impl<R: BufRead> Decryptor<R> {
    /// Reads the header. A format error is returned as an [`AgeError`] wrapped in the [`io::Error`].
    pub(crate) fn new(mut from: R, identities: &[&Identity]) -> io::Result<Self> {
        let file_key = header::read(&mut from, identities)?;
        let mut nonce = [0; 16];
        from.read_exact(&mut nonce).map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => AgeError::Cut.into(),
            _ => error,
        })?;
        let key = payload_cipher(&file_key, &nonce).map_err(AgeError::from)?;
        let (sealed, plain) = (Vec::with_capacity(CHUNK + TAG), Vec::with_capacity(CHUNK));
        Ok(Self { from, key, counter: 0, sealed, plain, given: 0, state: State::Reading })
    }

    fn next_chunk(&mut self) -> io::Result<()> {
        self.sealed.clear();
        self.from.by_ref().take((CHUNK + TAG) as u64).read_to_end(&mut self.sealed)?;
        let last = self.from.fill_buf()?.is_empty();
        let opened = self.open(last);
        self.given = 0;
        self.state = match opened {
            // Only an empty file ends with an empty chunk.
            Ok(()) if last && self.plain.is_empty() && self.counter > 0 => State::Failed(AgeError::Chunk),
            Ok(()) if last => State::Ended,
            Ok(()) => State::Reading,
            Err(error) => State::Failed(error),
        };
        self.counter += 1;
        if let State::Failed(error) = self.state {
            self.plain.clear();
            return Err(error.into());
        }
        Ok(())
    }

    fn open(&mut self, last: bool) -> Result<(), AgeError> {
        let length = self.sealed.len().checked_sub(TAG).ok_or(AgeError::Cut)?;
        let (text, tag) = self.sealed.split_at(length);
        self.plain.resize(length, 0);
        let mut open = |last| {
            let nonce = chunk_nonce(self.counter, last);
            self.key.open_separate_gather(nonce, Aad::empty(), text, tag, &mut self.plain).is_ok()
        };
        match (open(last), last) {
            (true, _) => Ok(()),
            // The chunk decrypts with the opposite last-chunk flag, so the file was truncated or extended.
            (false, true) if open(false) => Err(AgeError::Cut),
            (false, false) if open(true) => Err(AgeError::Trailing),
            (false, _) => Err(AgeError::Chunk),
        }
    }
}

impl<R: BufRead> Read for Decryptor<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        loop {
            let mut waiting = self.plain.get(self.given..).unwrap_or_default();
            if !waiting.is_empty() || into.is_empty() {
                let count = waiting.read(into)?;
                self.given += count;
                return Ok(count);
            }
            match self.state {
                State::Reading => self.next_chunk()?,
                State::Ended => return Ok(0),
                State::Failed(error) => return Err(error.into()),
            }
        }
    }
}
