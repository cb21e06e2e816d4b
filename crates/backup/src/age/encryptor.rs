//! Streaming encryption.

use std::io::{self, Write};

use aws_lc_rs::aead::{Aad, LessSafeKey};
use aws_lc_rs::rand;
use zeroize::Zeroizing;

use super::{AgeError, CHUNK, Recipient, TAG, chunk_nonce, header, payload_cipher};
use crate::key::CryptoError;

/// Encrypts the data written to it. Without a call to [`Encryptor::finish`], readers report the file as truncated.
pub(crate) struct Encryptor<W> {
    to: W,
    key: LessSafeKey,
    /// The number of chunks written so far.
    counter: u64,
    chunk: Vec<u8>,
}

impl<W: Write> Encryptor<W> {
    /// Writes the header.
    pub(crate) fn new(mut to: W, recipients: &[Recipient]) -> io::Result<Self> {
        let failed = |_| AgeError::Crypto(CryptoError);
        let mut file_key = Zeroizing::new([0; 16]);
        let mut nonce = [0; 16];
        rand::fill(file_key.as_mut()).map_err(failed)?;
        rand::fill(&mut nonce).map_err(failed)?;
        let header = header::write(&file_key, recipients).map_err(AgeError::from)?;
        let key = payload_cipher(&file_key, &nonce).map_err(AgeError::from)?;
        to.write_all(header.as_bytes())?;
        to.write_all(&nonce)?;
        Ok(Self { to, key, counter: 0, chunk: Vec::with_capacity(CHUNK + TAG) })
    }

    pub(crate) fn get_ref(&self) -> &W {
        &self.to
    }

    /// Writes the last chunk.
    pub(crate) fn finish(mut self) -> io::Result<W> {
        self.seal(true)?;
        Ok(self.to)
    }

    fn seal(&mut self, last: bool) -> io::Result<()> {
        let nonce = chunk_nonce(self.counter, last);
        let sealed = self.key.seal_in_place_append_tag(nonce, Aad::empty(), &mut self.chunk);
        sealed.map_err(|_| AgeError::Crypto(CryptoError))?;
        self.to.write_all(&self.chunk)?;
        self.chunk.clear();
        self.counter += 1;
        Ok(())
    }
}

impl<W: Write> Write for Encryptor<W> {
    fn write(&mut self, plain: &[u8]) -> io::Result<usize> {
        // Encrypt a full chunk only when more data follows: the last chunk may be full, but not empty.
        if self.chunk.len() == CHUNK && !plain.is_empty() {
            self.seal(false)?;
        }
        let taken = plain.get(..CHUNK - self.chunk.len()).unwrap_or(plain);
        self.chunk.extend_from_slice(taken);
        Ok(taken.len())
    }

    /// Flushes only the inner writer. Chunks have a fixed size, so a partial chunk cannot be written yet.
    fn flush(&mut self) -> io::Result<()> {
        self.to.flush()
    }
}
