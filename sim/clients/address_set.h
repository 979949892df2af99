// An AddressSet says in constant time whether a list has an address. Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_ADDRESS_SET_H_
#define GOSSAMER_SIM_CLIENTS_ADDRESS_SET_H_

#include <cstdint>
#include <span>
#include <vector>

namespace gossamer::sim {

class AddressSet {
 public:
  explicit AddressSet(std::span<const uint16_t> addresses) {
    for (const uint16_t address : addresses) {
      if (address >= has_.size()) has_.resize(2 * size_t{address} + 1);
      has_[address] = 1;
    }
  }

  bool Has(uint16_t address) const { return address < has_.size() && has_[address] != 0; }

 private:
  std::vector<uint8_t> has_;  // by address; addresses are numbered from 0
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_ADDRESS_SET_H_
