# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Charte d’utilisation
aup-since = En vigueur depuis le { $day }.
aup-there = Vous trouverez la charte à l’adresse { $address }
aup-as-text = Lire la charte en texte brut
aup-signer = Vous signez avec le compte { $user }.
aup-submit = J’ai lu la charte et je la signe
aup-sign-in = Se connecter pour la signer
aup-changed = La charte a été modifiée pendant votre lecture. Merci de la relire.
aup-due-now = Merci de lire et de signer la charte. Vous pourrez ensuite continuer.
aup-due-by = Merci de signer la charte au plus tard le { $day }. En attendant, rien ne change.
aup-signed = Vous avez signé le { $day }.
aup-signed-until = Votre signature est valable jusqu’au { $day }. Vous pouvez la renouveler à tout moment.
aup-not-needed = Le compte d’un programme n’a pas besoin de signature.
account-aup = Charte d’utilisation
account-aup-read = Lire la charte
account-done-aup = Vous avez signé la charte d’utilisation.
