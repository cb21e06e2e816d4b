# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Condizioni d’uso
aup-since = In vigore dal giorno { $day }.
aup-there = Le condizioni si trovano all’indirizzo { $address }
aup-as-text = Leggi le condizioni come testo semplice
aup-signer = Firma con l’account { $user }.
aup-submit = Ho letto le condizioni e le firmo
aup-sign-in = Accedi per firmarle
aup-changed = Le condizioni sono cambiate mentre le leggeva. Le legga di nuovo.
aup-due-now = Legga e firmi le condizioni. Poi potrà proseguire.
aup-due-by = Firmi le condizioni d’uso entro il giorno { $day }. Fino ad allora non cambia nulla.
aup-signed = Ha firmato il giorno { $day }.
aup-signed-until = La Sua firma vale fino al giorno { $day }. Può rinnovarla in qualsiasi momento.
aup-not-needed = Per l’account di un programma non serve alcuna firma.
account-aup = Condizioni d’uso
account-aup-read = Leggi le condizioni
account-done-aup = Ha firmato le condizioni d’uso.
